// The view of clients: the producers and consumers that have looked up a route within the last hour.

import { short, t } from "./language.js";
import * as live from "./live.js";
import { pager } from "./pager.js";
import { patch } from "./patch.js";
import { warnings } from "./requests.js";
import { linkTo, place } from "./views.js";
import { find, make, table } from "./words.js";

/// Consumer groups shown for one client.
const groupLimit = 20;

const list = find("client-list");

/// Names in one cell, and how many of `count` are left out.
const names = (shown, count) => make("ul", { class: "inline" }, ...shown.map((name) => make("li", {}, name)),
  ...count > shown.length ? [make("li", { class: "hint" }, t("list.more", { count: count - shown.length }))] : []);

export const clientTable = (clients, hasTopics) => table(
  [[t("column.client"), "whole"], [t("column.version"), "whole"], [t("column.connections"), "number"], t("column.node"), t("column.groups"),
    ...hasTopics ? [t("column.requestedTopics")] : [], [t("column.lastLookup"), "number"]],
  clients.map((client) => [
    client.view ? t("clients.inView", { address: client.address, view: client.view }) : client.address,
    `${client.language} ${client.release}${client.isProxy ? " (Proxy)" : ""}${client.isMonitor ? t("clients.monitor") : ""}`
      + (client.usesTLS ? ", TLS" : ""),
    client.connections, names(client.nodes, client.nodes.length), names(client.groups.slice(0, groupLimit), client.groups.length),
    ...hasTopics ? [names(client.topics.map((name) => linkTo("topic", name)), client.topicCount)] : [],
    t("time.ago", { time: short(client.ageMillis) }),
  ]));

live.add({
  status: find("client-count"),
  content: [list],
  requests: () => place.shown === "clients" ? [["client-list", { search: place.search?.trim() ?? "", page: place.page ?? 1 }]] : undefined,
  show: (result) => {
    const { clients, count, notes } = result;
    patch(list, [...warnings(notes), ...pager(result), ...count ? [clientTable(clients, true)] : []]);
    return t("count.clients", { count });
  },
});
