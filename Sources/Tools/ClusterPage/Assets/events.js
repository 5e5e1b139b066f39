// The view of events: the nodes' history with one line for each cause, newest first.

import { language, t, timeOfDay } from "./language.js";
import { makeMembers, showMembers } from "./members.js";
import { ask, summary, warnings } from "./requests.js";
import { event } from "./sentences.js";
import { shown } from "./views.js";
import { find, keep, make, mark, say } from "./words.js";

/// Milliseconds between two loads while the view is open: after the stream has reported an event, and otherwise.
const intervals = { changed: 2_000, quiet: 10_000 };

const field = find("event");
const span = find("event-span");

let loaded = { events: [], notes: [], isCut: false };
let loadedAt = -Infinity;
let hasChanged = false;
let running;

const makeLine = ({ wallMillis }) => {
  const time = new Date(wallMillis);
  const isToday = time.toDateString() === new Date().toDateString();
  const day = isToday ? "" : `${time.toLocaleDateString(language, { month: "short", day: "numeric" })} `;
  return make("li", {}, make("time", { datetime: time.toISOString() }, day + timeOfDay(time)),
    make("div", {}, make("p", { class: "what" }), makeMembers(),
      make("details", {}, make("summary", {}, t("events.logLine")), make("p", { class: "hint", lang: "en" }))));
};

const showLine = (element, line) => {
  const [headline, members, log] = element.lastChild.children;
  mark(element, "class", { began: "bad", ended: "good" }[line.phase]);
  say(headline, line.headline);
  mark(headline, "lang", line.lang);
  log.hidden = !line.logLine;
  say(log.lastChild, line.logLine ?? "");
  showMembers(members, line);
};

const show = () => {
  const wanted = field.value.trim().toLowerCase();
  const lines = loaded.events.map((line) => ({ ...line, english: line.headline, ...event(line) }))
    .filter((line) => [line.headline, line.english, ...line.members].some((text) => text.toLowerCase().includes(wanted)));
  const seen = new Map();
  const keyOf = ({ wallMillis, kind }) => {
    const key = `${wallMillis} ${kind}`;
    seen.set(key, (seen.get(key) ?? 0) + 1);
    return `${key} ${seen.get(key)}`;
  };
  keep(find("event-list"), lines.reverse(), keyOf, makeLine, showLine);
  find("event-notes").replaceChildren(...warnings(loaded.notes));
  say(find("event-count"), summary(t("count.events", { count: lines.length }), loaded.isCut && t("events.cut", { shown: loaded.events.length })));
};

export const load = async () => {
  running?.abort();
  const { signal } = running = new AbortController();
  [loadedAt, hasChanged] = [performance.now(), false];
  try {
    loaded = await ask("events", { seconds: span.value }, signal);
    show();
  } catch (error) {
    if (!signal.aborted) say(find("event-count"), t("list.failed", { reason: error.message }));
  }
  if (!signal.aborted) running = undefined;
};

/// Loads the events again when a round suggests it. A line grows as more events arrive, so the whole list is replaced.
export const take = (round) => {
  hasChanged ||= Boolean(round.events);
  const isDue = performance.now() - loadedAt > (hasChanged ? intervals.changed : intervals.quiet);
  if (isDue && !running && shown() === "events" && !document.hidden) load();
};

field.addEventListener("input", show);
span.addEventListener("change", load);

const zone = Intl.DateTimeFormat("en", { timeZoneName: "longOffset" });
const offset = zone.formatToParts().find((part) => part.type === "timeZoneName").value;
say(find("zone"), t("events.zone", { zone: `${zone.resolvedOptions().timeZone}, ${offset}` }));
