// Requests to the server, and the summaries of its lists.

import { t } from "./language.js";
import { make } from "./words.js";

/// The JSON response of `/page/PART`. A refusal throws an error with the server's message and the HTTP `status`.
export const ask = async (part, parameters, signal) => {
  const response = await fetch(`page/${part}?${new URLSearchParams(parameters)}`, { signal });
  const content = await response.json().catch((error) => { if (response.ok) throw error; });
  if (!response.ok) throw Object.assign(new Error(content?.error ?? `HTTP ${response.status}`), { status: response.status });
  return content;
};

/// The parts of a summary on one line; parts that are false or 0 are left out.
export const summary = (...parts) => parts.filter(Boolean).join(" · ");

/// The summary part that says that a list is cut; false if it is complete.
export const cut = (shown, count) => count > shown && t("list.cutSearch", { shown });

/// The server's reasons why a list is incomplete.
export const warnings = (notes) => notes.map((reason) => make("p", { class: "hint odd warning" }, t("list.incomplete", { reason })));

/// The message for a failed request. The browser's own one for a network error is technical, and always English.
export const failureText = (error) => t("list.failed", { reason: error instanceof TypeError ? t("list.unreachable") : error.message });
