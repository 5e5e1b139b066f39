// The view of key-values: each key with its value, or with each node's value where the nodes differ.

import { listed, t } from "./language.js";
import * as live from "./live.js";
import { patch } from "./patch.js";
import { cut, summary, warnings } from "./requests.js";
import { place } from "./views.js";
import { find, make, table } from "./words.js";

const list = find("key-list");

const value = ({ nodes, value: text, bytes }, differs) => make("p", { class: "value" },
  ...differs ? [make("span", { class: "odd" }, `▲ ${listed(nodes)}: `)] : [],
  ...bytes ? [make("span", { class: "hint" }, t("keys.valueCut", { bytes })), " "] : [],
  text === undefined ? make("span", { class: "hint" }, t("keys.notSet")) : make("code", {}, text));

live.add({
  status: find("key-count"),
  content: [list],
  requests: () => place.shown === "key-values" ? [["key-values", { search: place.search?.trim() ?? "" }]] : undefined,
  show: ({ nodes, keys, count, notes }) => {
    const rows = keys.map(({ namespace, key, values }) => [namespace, key, values.map((one) => value(one, values.length > 1))]);
    patch(list, [...warnings(notes), ...count ? [table([t("column.namespace"), t("column.key"), t("column.value")], rows)] : []]);
    return nodes.length ? summary(t("keys.count", { count, nodes: listed(nodes) }), cut(keys.length, count)) : t("keys.unreadable");
  },
  explain: (error) => error.status === 403 ? t("keys.forbidden") : undefined,
});
