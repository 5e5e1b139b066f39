// The picture at the top of the overview. This file joins its model, its layout and its parts, and handles pointer and keyboard.

import { t } from "./language.js";
import { groupBox, nodeBox } from "./picture-boxes.js";
import { consumers } from "./picture-consumers.js";
import { assignRows, layout } from "./picture-layout.js";
import { links } from "./picture-links.js";
import { model } from "./picture-model.js";
import { isCut } from "./switches.js";
import { render, shape, text } from "./svg.js";
import { find, mark } from "./words.js";

const picture = find("picture");

let cluster, demo, handlers;
/// The boxes of broker groups by row. Rows can be empty.
let rows = [];
/// The key of the box under the pointer or with the keyboard's focus.
let chosen;

/// A folded box changes its groups and its state, so its row identifies it.
const keyOf = (row) => `group ${cluster.isFolded ? row : rows[row].key}`;

const open = {
  box: ({ groups, notes }, node) => groups.length === 1
    ? handlers.broker(groups[0].broker, cluster.nodes[node ?? notes[0]?.at?.[0]]?.name) : handlers.groups(groups),
  node: (index) => handlers.node(index),
};

const choose = (key) => {
  chosen = key;
  // Drawing can remove the focused box, so it must not start again inside that box's event.
  queueMicrotask(draw);
};

const button = (key, act) => ({
  onclick: act,
  onkeydown: (event) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    act();
  },
  onpointerenter: () => choose(key),
  onpointerleave: () => choose(),
  onfocus: ({ target }) => { if (target.matches(":focus-visible")) choose(key); },
  onblur: () => choose(),
});

const titles = ({ boxes: [box], nodes: [node], members: [member], isNarrow, hasMembersBeside }) => {
  const y = 12;
  const title = (words, x, y) => text(words, { x, y, size: 13, weight: 600 });
  const flow = (words, from, to) => text(`${words} →`, { x: (from.x + from.width + to.x) / 2, y, anchor: "middle", look: "soft" });
  return [
    title(t("picture.brokers"), box.x, y), title(t("picture.nodes"), node.x, y),
    member && title(t("demo.consumers"), member.x, hasMembersBeside ? y : member.y - 18),
    !isNarrow && flow(t("picture.heartbeats"), box, node), hasMembersBeside && flow(t("demo.routes"), node, member),
    !rows.length && text(t("picture.noBrokers"), { x: box.x, y: node.y + node.height / 2, look: "soft" }),
  ];
};

export const draw = () => {
  const available = picture.parentElement.clientWidth;
  if (!cluster || !available) return;
  const { nodes, gossip, isFolded } = cluster;
  const places = layout(available, { nodeCount: nodes.length, rowCount: rows.length, memberCount: demo?.members.length ?? 0, isFolded });
  const isChosen = chosen && ((link) => (link.row !== undefined && keyOf(link.row) === chosen) || link.nodes.some((node) => `node ${node}` === chosen));
  const hadFocus = picture.contains(document.activeElement);
  mark(picture, "width", places.width);
  mark(picture, "height", places.height);
  picture.classList.toggle("dense", nodes.length > 4);
  render(picture, [
    shape("g", { "aria-hidden": true }, titles(places)),
    shape("g", { "aria-hidden": true }, links(rows, gossip, places, isChosen, open)),
    shape("g", {}, rows.map((box, row) =>
      groupBox(box, cluster, places.boxes[row], { key: keyOf(row), on: button(keyOf(row), () => open.box(box)) }))),
    shape("g", {}, nodes.map((_, index) => nodeBox(index, cluster, places.nodes[index], { on: button(`node ${index}`, () => open.node(index)) }))),
    demo && shape("g", {}, consumers(demo, nodes, places)),
  ]);
  // If the focused box has gone, the next Tab starts at the picture and not at the top of the page.
  if (hadFocus && !picture.contains(document.activeElement)) picture.focus({ preventScroll: true });
  if (chosen && !picture.querySelector(".box:hover, .box:focus")) choose();
};

/// Shows the nodes of a round and the rows of `matrix.brokers`. `report` is undefined except in the demo.
export const show = (nodes, brokers, report) => {
  [cluster, demo] = [model(nodes, brokers, isCut), report];
  rows = cluster.isFolded ? assignRows(cluster.boxes, rows) : cluster.boxes;
  draw();
};

/// Sets what a click opens: `broker(name, node)`, `groups(list)` for a folded box, and `node(index)`.
export const begin = (callbacks) => {
  handlers = callbacks;
  addEventListener("resize", draw);
};
