// The view of topics: their table, and one topic's route and clients.

import { clientTable } from "./clients.js";
import { hasText, language, listed, number, short, t } from "./language.js";
import * as live from "./live.js";
import { pager } from "./pager.js";
import { patch } from "./patch.js";
import { summary } from "./requests.js";
import { hrefOf, linkTo, place } from "./views.js";
import { find, keep, make, mark, say, table } from "./words.js";

const list = find("topic-list");
const route = find("route-body");
const view = find("view-choice");

/// The topic whose route is shown.
let chosen;
/// The address views that the nodes have.
let views = [];

const rowLink = (parent, topic) => [...parent.querySelectorAll("tbody th a")].find((link) => link.getAttribute("href") === hrefOf("topic", topic));

const markChosen = (table) => {
  const link = chosen && rowLink(table, chosen);
  link?.setAttribute("aria-current", "true");
  link?.closest("tr").classList.add("chosen");
  return table;
};

/// Why a topic has no route, or queues that are not writable, as zero or one paragraph. An obstacle without a template stays English.
const causeParts = (cause) => {
  if (!hasText(`topicCause.${cause?.state}`) || (cause.state === "writable" && !cause.obstacleCount)) return [];
  const obstacles = cause.obstacles.map(({ kind, broker, text }) =>
    hasText(`obstacle.${kind}`) ? t(`obstacle.${kind}`, { broker, view: cause.view }) : text);
  if (cause.obstacleCount > obstacles.length) obstacles.push(t("list.more", { count: cause.obstacleCount - obstacles.length }));
  const time = cause.wallMillis ? new Date(cause.wallMillis).toLocaleString(language, { hourCycle: "h23" }) : "?";
  const state = cause.state === "brokerLeft" && !cause.wallMillis ? "brokerAbsent" : cause.state;
  return [make("p", { class: cause.state === "writable" ? "odd" : "bad" },
    t(cause.needsEveryGroup ? "route.needsEveryGroup" : `topicCause.${state}`,
      { broker: cause.broker, time, obstacles: obstacles.join(t("list.comma")) }))];
};

const scopePart = (scope) => make("p", { class: "odd" }, t("route.notWritableIn",
  { place: [scope.view && t("route.inView", scope), scope.zone && t("route.inZone", scope)].filter(Boolean).join(t("list.comma")) }));

/// The warnings that apply, and behind them the server's notes.
const partial = (notes, ...texts) => !notes.length ? [] : [
  ...texts.filter(Boolean).map((text) => make("p", { class: "hint odd warning" }, text)),
  make("details", {}, make("summary", {}, t("topics.reasons")), ...notes.map((note) => make("p", { class: "hint", lang: "en" }, note))),
];

const known = (value, format = number) => value === undefined ? t("cell.unknown") : format(value);

const brokerParts = ({ brokers, brokerCount, cause }) => {
  const names = known(brokerCount, (count) => count > brokers.length ? t("count.brokers", { count }) : brokers.join(t("list.comma")) || "0");
  return [...brokerCount || !cause ? [names] : [], ...causeParts(cause)];
};

const topicTable = ({ rows, hasAllClients, knownForMillis }) => table(
  [t("column.topic"), t("column.brokers"),
    ...["read", "write", "writable", "clients", "lastLookup"].map((name) => [t(`column.${name}`), "number"])],
  rows.map((row) => [
    [linkTo("topic", row.name), ...row.isUnhealthy ? [" ", make("span", { class: "tag bad" }, t("topics.unhealthyTag"))] : []],
    brokerParts(row), known(row.read), known(row.write),
    make("span", { class: row.writable === 0 ? "bad" : row.writable < row.write && "odd" }, known(row.writable)),
    known(row.clients, (count) => hasAllClients ? number(count) : t("topics.atLeast", { count })),
    row.clients === 0 ? t("topics.unasked", { time: short(knownForMillis) }) : known(row.ageMillis, (age) => t("time.ago", { time: short(age) })),
  ]));

live.add({
  status: find("topic-count"),
  content: [list],
  requests: () => place.shown === "topics" ? [["topics", { search: place.search?.trim() ?? "", page: place.page ?? 1, ...place.system ? {} : { system: "hidden" } }]] : undefined,
  show: (result) => {
    const { node, count, hidden } = result;
    patch(list, [
      ...partial(result.notes, !result.hasAllRoutes && t("topics.partialRoutes", { node }), !result.hasAllClients && t("topics.partialClients")),
      ...pager(result), ...count ? [markChosen(topicTable(result))] : [],
    ]);
    return summary(t("topics.summary", { count, node }), hidden && t("topics.hidden", { count: hidden }));
  },
});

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

const answerParts = ({ queues, cause, code, error }) => {
  const causes = [...causeParts(cause), ...(cause?.notWritableIn ?? []).map(scopePart)];
  if (queues) return [...queues.length ? [routeTable(queues)] : [], ...causes];
  return causes.length ? causes : [make("p", { class: "bad" }, t(code === 17 ? "route.none" : "list.failed", { reason: error }))];
};

/// Each distinct route once, with the nodes that return it; the most common one first.
const routeParts = (answers) => {
  const groups = new Map();
  for (const { node, ...answer } of answers) {
    // Nodes record one removal at slightly different times.
    const key = JSON.stringify({ ...answer, scopes: answer.cause?.notWritableIn ?? [], cause: answer.queues ? answer.cause?.obstacles.map(({ broker, kind }) => [broker, kind]).join() || undefined : [answer.cause?.state, answer.cause?.broker] });
    if (!groups.has(key)) groups.set(key, { answer, nodes: [] });
    groups.get(key).nodes.push(node);
  }
  const agree = groups.size === 1;
  return [...groups.values()].sort((one, other) => other.nodes.length - one.nodes.length).flatMap(({ answer, nodes }) => [
    make("h4", { class: agree ? false : "odd" },
      agree && nodes.length > 1 ? t("route.all", { count: nodes.length }) : t("route.some", { nodes: listed(nodes) })),
    ...answerParts(answer),
    ...answer.orderCommand ? [make("p", { class: "hint" }, t("route.order", { command: answer.orderCommand }))] : [],
  ]);
};

/// `isRefused` means that a node refuses the lookups of the topic, and so does not record them.
const clientParts = ({ clients, count, notes }, isRefused) => [
  make("h4", {}, t("route.clients")),
  count ? clientTable(clients, false) : make("p", { class: "hint" }, t(notes.length || isRefused ? "route.unknownClients" : "route.noClients")),
  ...count > clients.length ? [make("p", { class: "hint" }, summary(t("count.clients", { count }), t("list.cut", { shown: clients.length })))] : [],
  ...partial(notes, t("topics.partialClients")),
];

live.add({
  status: find("route-state"),
  content: [route],
  requests: () => chosen && [["route", { topic: chosen, ...place.view && { view: place.view } }], ["clients", { topic: chosen }]],
  show: ({ nodes }, clients) => {
    const isRefused = nodes.some(({ cause }) => cause?.state === "notReady");
    patch(route, [...routeParts(nodes), make("div", { id: "route-clients" }, ...clientParts(clients, isRefused))]);
  },
});

/// The chosen address view stays in the list even if no node has it, because its route is on the screen.
const offerViews = () => {
  const names = [...new Set(["", place.view ?? "", ...views])].sort();
  find("view-field").hidden = names.length < 2;
  keep(view, names, (name) => name, (name) => make("option", { value: name }, name || t("route.mainPort")));
  if (view.value !== (place.view ?? "")) view.value = place.view ?? "";
};

/// Opens or closes the route, as the URL says. The focus moves into it, and afterwards back to the topic's row.
export const follow = () => {
  const [before, panel] = [chosen, find("route-panel")];
  const hadFocus = panel.contains(document.activeElement);
  chosen = place.shown === "topics" ? place.topic : undefined;
  panel.hidden = !chosen;
  mark(find("route-close"), "href", hrefOf("topic", undefined));
  offerViews();
  if (chosen === before) return;
  say(find("route-title"), chosen ?? "");
  if (chosen) {
    find("route-title").focus({ preventScroll: true });
    panel.scrollIntoView({ block: "nearest" });
  } else if (hadFocus) (rowLink(list, before) ?? find("main")).focus();
};

export const take = (round) => {
  views = round.nodes.flatMap((node) => node.views ?? []);
  offerViews();
};
