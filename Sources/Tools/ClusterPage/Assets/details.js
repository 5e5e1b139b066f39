// The broker dialog: why each node has a broker in its routes or not, and the broker's topics.

import { problem } from "./kinds.js";
import { hasText, language, listed, short, t } from "./language.js";
import * as live from "./live.js";
import { patch } from "./patch.js";
import { cut, summary } from "./requests.js";
import { permission } from "./topics.js";
import { behind, go, linkTo, place } from "./views.js";
import { find, make, say, table } from "./words.js";

/// The topics in use that are named above a lost broker's details. The table below begins with all of them.
const inUseLimit = 10;

const dialog = find("why");
const replicaList = find("why-replicas");
const topicList = find("broker-topic-list");

/// The broker that the URL names: a group or `NAME:ID`, and the address if it is about one replica.
const named = () => place.broker && { broker: place.broker, ...place.address && { address: place.address } };

/// The broker that the dialog shows, as JSON, and where its topics are read; undefined until that is known.
let subject, source;

/// Opens or closes the dialog, as the URL says.
export const follow = () => {
  if (subject !== JSON.stringify(named())) {
    [subject, source] = [JSON.stringify(named()), undefined];
    say(find("why-title"), place.broker ?? "");
    find("broker-topics").hidden = true;
  }
  if (!place.broker) dialog.close();
  else if (!dialog.open) dialog.showModal();
};

const exception = ({ topics: names, count, isLastBroker }) => t(isLastBroker ? "broker.lastOf" : "broker.stillListed",
  { topics: listed([...names, ...count > names.length ? [t("broker.moreTopics", { count: count - names.length })] : []]) });

/// The server's sentence is English. Another language has the same facts in its own words, and that sentence folded.
const reason = (opinion, replica) => {
  const sentence = make("p", { lang: "en" }, opinion.why);
  if (language === "en" || !hasText(`source.${opinion.source}`)) return sentence;
  const { departure, refusal, obstacle, stillListed, claimants } = opinion;
  const isDisplaced = opinion.address && opinion.address !== replica.address;
  return [
    make("p", {}, summary(
      stillListed && exception(stillListed), t(isDisplaced ? "source.displaced" : `source.${opinion.source}`, opinion),
      opinion.mayHang && t("broker.mayHang"), hasText(`departure.${departure?.kind}`) && t(`departure.${departure.kind}`),
      refusal && problem({ parameters: refusal }).headline, claimants && t("broker.claimants", { addresses: listed(claimants) }),
      hasText(`obstacle.${obstacle}`) && t(`obstacle.${obstacle}`, { broker: replica.name }),
      opinion.ageMillis !== undefined && t("cell.age", { time: short(opinion.ageMillis) }))),
    make("details", {}, make("summary", { class: "hint" }, t("broker.original")), sentence),
  ];
};

const replicaParts = (replica) => {
  const role = replica.id === 0 ? t("role.master") : `${t("role.slave")} ${replica.id}`;
  const opinions = table([[t("column.node"), "whole"], [t("column.routed"), "whole"], t("column.reason")], replica.nodes.map((one) => {
    const answer = one.serves === undefined ? "unknown" : one.stillListed ? "partly" : one.serves ? "yes" : "no";
    return [one.node, make("span", { class: `serves ${answer}` }, t(`routed.${answer}`)), reason(one, replica)];
  }));
  opinions.tBodies[0].rows[replica.nodes.findIndex((one) => one.node === place.node)]?.classList.add("chosen");
  return [make("p", { class: "hint" }, summary(role, replica.address, replica.cluster && t("broker.cluster", replica))), opinions];
};

/// A node that has the broker in its routes, or else one that may remember its topics. A node has the topics of a group, and not
/// of an address, so a node with another broker under the same name and id would return that one's.
const sourceOf = (replicas) => {
  const replica = replicas.find(({ nodes }) => nodes.some((one) => one.serves)) ?? replicas[0];
  const routed = Boolean(replica?.nodes.some((one) => one.serves));
  const nodes = (replica?.nodes ?? []).filter((one) => one.serves === routed && (one.address ?? replica.address) === replica.address)
    .map((one) => one.node);
  if (!nodes.length) return undefined;
  return { broker: replica.name, cluster: replica.cluster ?? "?", node: nodes.includes(place.node) ? place.node : nodes[0], routed };
};

live.add({
  status: find("why-state"),
  content: [replicaList],
  requests: () => named() && [["explain", named()]],
  show: ({ replicas, errors }) => {
    const silent = Object.keys(errors).sort();
    const absence = silent.length ? t("broker.unknownAtSome", { nodes: listed(silent) }) : t("broker.unknown");
    patch(replicaList, replicas.length ? replicas.flatMap(replicaParts) : [make("p", { class: "bad" }, absence)]);
    // An election changes the id of an address.
    if (place.address && replicas.length === 1) say(find("why-title"), `${replicas[0].name}:${replicas[0].id}`);
    source = sourceOf(replicas);
    find("broker-topics").hidden = !source;
    topics.follow();
  },
});

const topics = live.add({
  status: find("broker-topic-count"),
  content: [topicList, find("why-in-use")],
  requests: () => source && [["broker-topics", { ...source, search: place.brokerSearch?.trim() ?? "" }]],
  show: ({ node, topics: found, count, unchecked, inUse }) => {
    patch(find("why-in-use"), !inUse.length ? [] : [make("p", { class: "inline" }, make("span", { class: "bad" }, t("broker.inUse")),
      ...inUse.slice(0, inUseLimit).map((name) => linkTo("topic", name)),
      ...inUse.length > inUseLimit ? [make("span", { class: "hint" }, t("list.more", { count: inUse.length - inUseLimit }))] : [])]);
    // The permission of a broker that is in no route would read as if it took sends.
    const permitted = (cell) => source.routed ? [cell] : [];
    const columns = [t("column.topic"), [t("column.read"), "number"], [t("column.write"), "number"], ...permitted([t("column.permission"), "whole"])];
    const rows = found.map((topic) => [
      [linkTo("topic", topic.name), ...topic.system ? [" ", make("span", { class: "tag" }, t("topics.systemTag"))] : []],
      topic.read, topic.write, ...permitted(permission(topic.perm)),
    ]);
    patch(topicList, rows.length ? [table(columns, rows)] : []);
    if (count === undefined) return summary(t("broker.someTopics", { count: found.length, node }), t("broker.unchecked", { count: unchecked }));
    return summary(t(source.routed ? "topics.count" : "broker.formerTopics", { count, node }), cut(found.length, count));
  },
});

// The event comes later than the closing; by then another broker may have been opened.
dialog.addEventListener("close", () => { if (!dialog.open && place.broker) go(behind()); });
dialog.addEventListener("click", (event) => { if (event.target === dialog) dialog.close(); });
