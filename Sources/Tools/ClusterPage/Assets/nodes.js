// One card for each NameServer node: its state, version, figures and gossip peers.

import { hasText, listed, number, rate, short, t } from "./language.js";
import { isCut } from "./switches.js";
import { find, keep, make, mark, say } from "./words.js";

const makeCard = () => make("li", { class: "card", tabindex: "-1" },
  make("h3", {}, make("span", { class: "sign", "aria-hidden": "true" }), make("span", { class: "name" }), make("span", { class: "badge" })),
  make("p", { class: "hint" }), make("p", { class: "note" }), make("dl"), make("ul", { class: "peers" }));

const facts = (node) => [
  ["node.brokers", number(node.brokers ?? 0)], ["node.topics", number(node.topics ?? 0)], ["node.uptime", short(node.uptime ?? 0)],
  ["node.lookups", rate((node.lookups ?? 0) / 1000)], ["node.heartbeats", rate((node.registrations ?? 0) / 1000)],
  ["node.gossip", node.mode ?? "off"],
];

const version = (node) => node.software + (node.commit ? ` (${node.commit})` : "");

/// The name of a node state. A newer node may report a state that the page does not know.
export const stateName = (state) => hasText(`state.${state}`) ? t(`state.${state}`) : state;

export const isReady = (node) => ["ready", undefined].includes(node.state);

/// The CSS class, the sign and the state of a node.
const appearance = (node) => {
  if (!node.up) return ["down", "✕", node.refusing ? "refusing" : "down"];
  if (node.differs.length) return ["differs", "▲", isReady(node) ? "differs" : node.state];
  return isReady(node) ? ["good", "✓", node.state ?? "up"] : ["odd", "●", node.state];
};

const note = (node) => {
  if (!node.up) return t("node.down", { reason: node.error ?? "" });
  if (node.state === "warming")
    return node.warmUpLeft === undefined ? t("node.warming") : t("node.warmingLeft", { time: short(node.warmUpLeft) });
  return node.differs.length ? t("node.differs", { nodes: listed(node.differs) }) : "";
};

const showPeer = (element, node, peer) => {
  const look = peer.up ? (peer.agrees === false ? "differs" : "good") : "down";
  const roundTrip = peer.micros === undefined ? "" : ` ${(peer.micros / 1000).toFixed(1)} ms`;
  const text = peer.up ? peer.name + roundTrip : t("peer.down", { peer: peer.name });
  mark(element, "class", look);
  say(element, `${isCut(node.name, peer.name) ? "✂" : ""}${{ good: "✓", differs: "▲", down: "✕" }[look]} ${text}`);
  const comparison = peer.agrees === undefined ? "peer.notCompared" : peer.agrees ? "peer.agrees" : "peer.differs";
  mark(element, "title", peer.problem ?? (peer.up && t(comparison)));
};

const showCard = (card, node) => {
  const [look, sign, state] = appearance(node);
  const [title, place, remark, list, peers] = card.children;
  mark(card, "class", `card ${look}`);
  [sign, node.name, stateName(state)].forEach((text, index) => say(title.children[index], text));
  say(place, node.software ? `${node.address} · ${version(node)}` : node.address);
  say(remark, note(node));
  list.hidden = peers.hidden = !node.up;
  if (!node.up) return;
  // Apache's NameServer reports only its brokers.
  keep(list, facts(node).filter(([key]) => node.uptime !== undefined || key === "node.brokers"), ([key]) => key, ([key]) => make("div", {}, make("dt", {}, t(key)), make("dd")),
    (element, [, value]) => say(element.lastChild, value));
  keep(peers, node.peers, (peer) => peer.name, () => make("li"), (element, peer) => showPeer(element, node, peer));
};

/// Names each version with its nodes while the versions differ, as during a rolling upgrade.
const showVersions = (nodes) => {
  const versions = new Map();
  for (const node of nodes) if (node.software) versions.set(version(node), [...versions.get(version(node)) ?? [], node.name]);
  const each = [...versions].map(([name, users]) => `${name}: ${listed(users)}`).join("; ");
  say(find("versions"), versions.size > 1 ? t("nodes.mixedVersions", { versions: each }) : "");
};

/// Scrolls to a node's card and gives it the focus.
export const reveal = (index) => find("nodes").children[index].focus();

export const show = (nodes) => {
  keep(find("nodes"), nodes, (node) => node.name, makeCard, showCard);
  showVersions(nodes);
};
