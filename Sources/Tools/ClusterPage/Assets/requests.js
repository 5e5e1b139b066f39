// Requests to the server, and lists that are searched there.

import { t } from "./language.js";
import { make, say } from "./words.js";

/// The pause in typing after which a search starts, in milliseconds.
const typingPause = 250;

/// The JSON response of `/page/PART`. A refusal throws an error with the server's message and the HTTP `status`.
export const ask = async (part, parameters, signal) => {
  const response = await fetch(`page/${part}?${new URLSearchParams(parameters)}`, { signal });
  const content = await response.json().catch((error) => { if (response.ok) throw error; });
  if (!response.ok) throw Object.assign(new Error(content?.error ?? `HTTP ${response.status}`), { status: response.status });
  return content;
};

/// Connects a search field to a list, and returns a function that loads the list. A newer search cancels an older one.
///
/// `load(search, signal)` fetches the result. `show(result)` draws it and returns the summary for the `status` element.
/// `clear(error)` empties the list after an error, and may return a better message.
export const searchable = ({ field, status, load, show, clear }) => {
  let running, timer;
  const search = async () => {
    running?.abort();
    const { signal } = running = new AbortController();
    if (!status.textContent) say(status, t("list.loading"));
    try {
      const result = await load(field.value.trim(), signal);
      if (!signal.aborted) say(status, show(result));
    } catch (error) {
      if (!signal.aborted) say(status, clear(error) ?? t("list.failed", { reason: error.message }));
    }
  };
  field.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(search, typingPause);
  });
  return search;
};

/// The parts of a summary on one line; parts that are false or 0 are left out.
export const summary = (...parts) => parts.filter(Boolean).join(" · ");

/// The summary part that says that a list is cut; false if it is complete.
export const cut = (shown, count) => count > shown && t("list.cutSearch", { shown });

/// The server's reasons why a list is incomplete.
export const warnings = (notes) => notes.map((reason) => make("p", { class: "hint odd warning" }, t("list.incomplete", { reason })));
