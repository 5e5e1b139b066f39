// Keeps current whatever the page requests from the server. The stream's rounds trigger the requests, so no view has a timer.
//
// A part is loading, current, stale or failed, and its status line says which. A new subject empties it at once.

import { short, t } from "./language.js";
import { ask, failureText, summary } from "./requests.js";
import { say } from "./words.js";

/// The time between a response and the next request, in milliseconds. Within these limits it is `pauseFactor` times as long as the
/// request took, which bounds the load on a large cluster. A round that reports a change shortens it.
const pauses = { shortest: 1_500, longest: 10_000 };
const pauseFactor = 10;
/// Data is stale if its successor has been requested for so long, or if it has this age, as in a tab that was hidden.
const staleAfter = { waiting: 5_000, age: 15_000 };
/// A request fails after so many milliseconds.
const timeout = 60_000;
/// The pause in typing after which a search starts, in milliseconds.
const typingPause = 250;
/// Repeating a request does not change these responses.
const finalStatuses = [400, 403];

const parts = [];
/// `connecting` before the first round, because the server needs that for its responses. Then `live` or `lost`.
let link = "connecting";

class Part {
  /// The requests as JSON; undefined while the part is not shown.
  #subject;
  /// The last responses, when they came, and the summary of them.
  #data;
  #error;
  /// The request under way, or the wait for the end of typing.
  #running;
  /// When the next request is due: normally, and after a change in the cluster.
  #due;
  #hasChanged = false;

  constructor(options) { this.options = options; }

  follow() {
    const subject = JSON.stringify(this.options.requests());
    if (subject !== this.#subject) {
      this.cancel();
      [this.#subject, this.#data, this.#error] = [subject, undefined, undefined];
      for (const element of this.options.content) element.replaceChildren();
      if (subject && link !== "connecting") this.#load(document.activeElement?.type === "search" ? typingPause : 0);
    } else if (this.#data) this.#data.text = this.options.show(...this.#data.responses);
    this.showState();
  }

  cancel() {
    this.#running?.controller.abort();
    this.#running = this.#due = undefined;
  }

  take(hasChanged) {
    this.#hasChanged ||= hasChanged;
    if (!this.#subject || this.#running || finalStatuses.includes(this.#error?.status) || (this.#data && document.hidden)) return;
    if (!this.#due || performance.now() >= this.#due[this.#hasChanged ? "changed" : "normal"]) this.#load(0);
  }

  async #load(delay) {
    const running = this.#running = { controller: new AbortController(), since: performance.now() + delay };
    if (delay) await new Promise((resume) => setTimeout(resume, delay));
    if (this.#running !== running) return;
    this.#hasChanged = false;
    let responses, error;
    try {
      responses = await Promise.all(JSON.parse(this.#subject).map(([part, parameters]) => ask(part, parameters, running.controller.signal)));
    } catch (caught) { error = caught; }
    if (this.#running !== running) return;
    const now = performance.now();
    const pause = error ? 0 : Math.min(pauses.longest, pauseFactor * (now - running.since));
    [this.#running, this.#error] = [undefined, error];
    this.#due = { normal: now + Math.max(pauses.shortest, pause), changed: now + pause / pauseFactor };
    if (responses) this.#data = { responses, at: now, text: this.options.show(...responses) };
    this.showState();
  }

  showState() {
    const { status, content } = this.options;
    const [now, data, error] = [performance.now(), this.#data, this.#error];
    const waiting = this.#running ? now - this.#running.since : 0;
    if (waiting > timeout) this.#running.controller.abort(new Error(t("list.timeout", { time: short(timeout) })));
    const isStale = Boolean(data) && (Boolean(error) || link === "lost" || waiting > staleAfter.waiting || now - data.at > staleAfter.age);
    const failure = error && failureText(error);
    say(status, !this.#subject ? "" : summary(failure, isStale && t("list.stale", { time: short(now - data.at) }), data ? data.text : !error && t("list.loading")));
    status.classList.toggle("odd", isStale || Boolean(error));
    for (const element of content) element.classList.toggle("stale", isStale);
  }
}

/// Adds a part of the page that shows responses of the server.
///
/// - `requests()` returns what the part needs now, as a list of `[path, parameters]`; undefined while it is not shown.
/// - `show(...responses)` draws them into the `content` elements, and may return a summary for the `status` element.
///
/// Call `follow()` of the result if `requests` depends on more than the URL.
export const add = (options) => {
  parts.push(new Part(options));
  return parts.at(-1);
};

/// Call it when the URL has changed.
export const follow = () => { for (const part of parts) part.follow(); };

/// Repeats the requests that are due.
export const take = (round) => {
  const hasReconnected = link === "lost" && round.whole;
  link = "live";
  for (const part of parts) {
    // A request from before an outage may never end.
    if (hasReconnected) part.cancel();
    part.take(Boolean(round.events || round.findings || round.differences || round.rows || round.gone));
    part.showState();
  }
};

export const tick = () => { for (const part of parts) part.showState(); };

export const lose = () => {
  link = "lost";
  tick();
};
