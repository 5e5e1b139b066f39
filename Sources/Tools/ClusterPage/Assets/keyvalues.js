// The view of key-values: each key with its value, or with each node's value where the nodes differ.

import { listed, t, timeOfDay } from "./language.js";
import { ask, cut, searchable, summary, warnings } from "./requests.js";
import { find, make, table } from "./words.js";

const list = find("key-list");

const value = ({ nodes, value: text, bytes }, differs) => make("p", { class: "value" },
  ...differs ? [make("span", { class: "odd" }, `▲ ${listed(nodes)}: `)] : [],
  ...bytes ? [make("span", { class: "hint" }, t("keys.valueCut", { bytes })), " "] : [],
  text === undefined ? make("span", { class: "hint" }, t("keys.notSet")) : make("code", {}, text));

export const load = searchable({
  field: find("key"),
  status: find("key-count"),
  load: (search, signal) => ask("key-values", { search }, signal),
  show: ({ nodes, keys, count, notes }) => {
    const rows = keys.map(({ namespace, key, values }) => [namespace, key, values.map((one) => value(one, values.length > 1))]);
    list.replaceChildren(...warnings(notes), ...count ? [table([t("column.namespace"), t("column.key"), t("column.value")], rows)] : []);
    if (!nodes.length) return t("keys.unreadable");
    return summary(t("keys.count", { count, nodes: listed(nodes) }), cut(keys.length, count), t("list.updated", { time: timeOfDay(new Date()) }));
  },
  clear: (error) => {
    list.replaceChildren();
    return error.status === 403 ? t("keys.forbidden") : undefined;
  },
});
