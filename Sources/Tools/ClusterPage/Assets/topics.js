// The view of topics: the list of names, and one topic's route and clients.

import { clientTable } from "./clients.js";
import { listed, t } from "./language.js";
import { ask, cut, searchable, summary, warnings } from "./requests.js";
import { find, keep, linkTo, make, mark, table } from "./words.js";

const system = find("system");
const list = find("topic-list");
const route = find("route");

/// The topic whose route is shown.
let chosen;

const markChosen = () => {
  for (const item of list.children) mark(item.firstChild, "aria-current", item.itemKey === chosen && "true");
};

export const load = searchable({
  field: find("topic"),
  status: find("topic-count"),
  load: (search, signal) => ask("topics", { search, ...(system.checked ? {} : { system: "hidden" }) }, signal),
  show: ({ node, count, hidden, topics }) => {
    keep(list, topics, (name) => name, (name) => make("li", {}, linkTo("topic", name)));
    markChosen();
    return summary(t("topics.count", { count, node }), cut(topics.length, count), hidden && t("topics.hidden", { count: hidden }));
  },
  clear: () => { list.replaceChildren(); },
});

system.addEventListener("change", load);

/// Permission bits as RocketMQ writes them: `RW-`.
export const permission = (bits) =>
  make("code", {}, [[4, "R"], [2, "W"], [1, "X"]].map(([bit, letter]) => bits & bit ? letter : "-").join(""));

const addresses = (replicas) => replicas.length
  ? replicas.map(([id, address]) => make("p", {}, `${id === 0 ? t("role.master") : `${t("role.slave")} ${id}`} ${address}`))
  : t("route.noAddress");

const routeTable = (queues) => table(
  [t("column.broker"), t("column.cluster"), [t("column.read"), "number"], [t("column.write"), "number"],
    [t("column.permission"), "whole"], t("column.address")],
  queues.map((queue) =>
    [linkTo("broker", queue.broker), queue.cluster ?? "", queue.read, queue.write, permission(queue.perm), addresses(queue.replicas)]));

/// Each distinct route once, with the nodes that return it; the most common one first.
const routeParts = (answers) => {
  const groups = new Map();
  for (const { node, ...answer } of answers) {
    const key = JSON.stringify(answer);
    if (!groups.has(key)) groups.set(key, { answer, nodes: [] });
    groups.get(key).nodes.push(node);
  }
  const agree = groups.size === 1;
  return [...groups.values()].sort((one, other) => other.nodes.length - one.nodes.length).flatMap(({ answer, nodes }) => [
    make("h4", { class: agree ? false : "odd" },
      agree && nodes.length > 1 ? t("route.all", { count: nodes.length }) : t("route.some", { nodes: listed(nodes) })),
    answer.queues ? routeTable(answer.queues) : make("p", { class: "bad" }, t(answer.code ? "route.none" : "list.failed", { reason: answer.error })),
    ...answer.order ? [make("p", { class: "hint" }, t("route.order", { order: answer.order }))] : [],
  ]);
};

const clientParts = ({ clients, count, notes }) => [
  make("h4", {}, t("route.clients")),
  count ? clientTable(clients, false) : make("p", { class: "hint" }, t("route.noClients")),
  ...count > clients.length ? [make("p", { class: "hint" }, summary(t("count.clients", { count }), t("list.cut", { shown: clients.length })))] : [],
  ...warnings(notes),
];

/// Shows a topic's route and clients, or a hint if the name is undefined.
export const open = async (topic) => {
  chosen = topic;
  markChosen();
  if (topic === undefined) return route.replaceChildren(make("p", { class: "hint" }, t("topics.choose")));
  let parts;
  try {
    const [answer, clients] = await Promise.all([ask("route", { topic }), ask("clients", { topic })]);
    parts = [...routeParts(answer.nodes), make("div", { id: "route-clients" }, ...clientParts(clients))];
  } catch (error) {
    parts = [make("p", { class: "bad" }, t("list.failed", { reason: error.message }))];
  }
  if (chosen !== topic) return;
  route.replaceChildren(make("h3", {}, topic), ...parts);
  route.firstChild.scrollIntoView({ block: "nearest" });
};

export const reload = () => {
  load();
  open(chosen);
};
