// Two small line charts, one line a node: the last five minutes from what the page has heard, all before from what the nodes remember.

import { number, rate, t } from "./language.js";
import { find, make, mark } from "./words.js";

/// How long what the page has heard itself is kept.
const memory = 300_000;
/// What is drawn is the mean over so much time: heartbeats come in beats.
const beat = 5_000;
/// Lines told apart by colour and by dashes; more nodes than this are summed up in one line.
const lineLimit = 6;
const size = { width: 640, height: 150, left: 44, right: 8, top: 10, bottom: 18 };

const svg = (tag, attributes) => {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  return element;
};

/// The next number of 1, 2 or 5 and zeros.
const ceiling = (value) => {
  if (value <= 1) return 1;
  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 5, 10].map((step) => step * power).find((step) => step >= value);
};

/// A sample of a line, its name and its latest value. This is HTML, so that a long name wraps.
const legendEntry = ({ name, points }, index) => {
  const sample = svg("svg", { class: "chart sample", "aria-hidden": "true" });
  sample.append(svg("path", { d: "M0 4h24", class: `line l${index}` }));
  return make("li", {}, sample, make("span", { class: "name" }, name), make("b", {}, points.length ? rate(points.at(-1)[1]) : "–"));
};

export class Chart {
  constructor(id, what) {
    this.place = find(id);
    this.what = what;
    this.samples = [];
    this.raw = [];
    this.span = memory;
    this.past = [];
    this.picture = svg("svg", { viewBox: `0 0 ${size.width} ${size.height}`, role: "img", class: "chart" });
    this.legend = make("ul", { class: "legend" });
    this.place.append(this.picture, this.legend);
  }

  add(time, names, values) {
    if (this.samples.length && this.samples.at(-1).time > time) [this.samples, this.raw] = [[], []];
    const recent = this.raw.filter((one) => one.time > time - beat);
    this.raw = [...recent, { time, values }];
    const mean = values.map((value, index) => {
      if (value === undefined) return undefined;
      const known = this.raw.map((one) => one.values[index]).filter((one) => one !== undefined);
      return known.reduce((sum, one) => sum + one, 0) / known.length;
    });
    this.samples.push({ time, names, values: mean });
    while (this.samples[0].time < time - memory) this.samples.shift();
    this.draw();
  }

  /// Takes what the nodes remember, `{ name, points }` each, and how much of it is wanted.
  remember(span, past) {
    [this.span, this.past] = [span, past];
    if (this.samples.length) this.draw();
  }

  /// The points of a node before the page heard it.
  before(name) {
    const [begin, end] = [this.samples.at(-1).time - this.span, this.samples[0].time];
    return (this.past.find((one) => one.name === name)?.points ?? []).filter(([time]) => time >= begin && time < end);
  }

  lines() {
    const last = this.samples.at(-1);
    if (last.names.length > lineLimit)
      return [{ name: t("traffic.all"), points: this.samples.map(({ time, values }) => [time, values.reduce((sum, value) => sum + (value ?? 0), 0)]) }];
    return last.names.map((name, index) => ({
      name, points: [...this.before(name), ...this.samples.map(({ time, values }) => [time, values[index]]).filter(([, value]) => value !== undefined)],
    }));
  }

  draw() {
    const end = this.samples.at(-1).time;
    const lines = this.lines();
    const top = ceiling(Math.max(...lines.flatMap((line) => line.points.map(([, value]) => value)), 0));
    const { width, height, left, right, top: above, bottom } = size;
    const { span } = this;
    const x = (time) => left + (width - left - right) * (1 - (end - time) / span);
    const y = (value) => height - bottom - (height - above - bottom) * value / top;
    const parts = [];
    for (const value of [0, top / 2, top]) {
      parts.push(svg("line", { x1: left, x2: width - right, y1: y(value), y2: y(value), class: "grid" }));
      const label = svg("text", { x: left - 6, y: y(value) + 4, class: "axis end" });
      label.textContent = value >= 10 || value === 0 ? number(Math.round(value)) : String(value);
      parts.push(label);
    }
    for (const [time, text] of [[end - span, t("time.ago", { time: t(`span.${span / 1000}`) })], [end, t("time.now")]]) {
      const label = svg("text", { x: x(time), y: height - 4, class: time === end ? "axis end" : "axis" });
      label.textContent = text;
      parts.push(label);
    }
    lines.forEach((line, index) => {
      parts.push(svg("polyline", {
        points: line.points.map(([time, value]) => `${x(time).toFixed(1)},${y(value).toFixed(1)}`).join(" "), class: `line l${index}`,
      }));
    });
    this.picture.replaceChildren(...parts);
    this.legend.replaceChildren(...lines.map(legendEntry));
    mark(this.picture, "aria-label",
      `${this.what}: ${lines.map((line) => `${line.name} ${line.points.length ? rate(line.points.at(-1)[1]) : t("state.unknown")}`).join(", ")}`);
  }
}
