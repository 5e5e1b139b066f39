// Draws the picture's links: heartbeats from broker groups to nodes, and gossip between nodes.

import { t } from "./language.js";
import { across, markPlacer, stub } from "./picture-layout.js";
import { path, shape, text, widthOf } from "./svg.js";

/// Up to this many failed links are labelled in words. More get only a sign.
const labelLimit = 3;
const font = { size: 12, weight: 600 };
const signs = { cut: "✕", broken: "✕", late: "▲" };
/// Later lines are drawn over earlier ones.
const layers = ["unknown", "up", "late", "broken", "cut", "cover"];

/// An arrowhead at the end of a curve.
const arrow = ([, , [fromX, fromY], [x, y]]) => shape("polygon",
  { points: "1,0 -11,-7 -11,7", transform: `translate(${x} ${y}) rotate(${Math.atan2(y - fromY, x - fromX) * 180 / Math.PI})` });

const heartbeatLinks = (rows, places, open) => rows.flatMap((box, row) => box.links.map(({ node, line, isSecond }) => {
  const [from, shift] = [places.boxes[row], isSecond ? 18 : 0];
  const link = { kind: "heartbeats", line, sign: signs[line], row, nodes: [node], onclick: () => open.box(box, node) };
  if (node === undefined) return { ...link, curve: stub(from, places.nodes[0], shift), shares: [1, 0.5] };
  return { ...link, curve: across(from, places.nodes[node], shift), label: link.sign && `${link.sign} ${t(`picture.${line}`)}` };
}));

const gossipLinks = (gossip, places, open) => gossip.map(({ from, to, line, covers }) => {
  const curve = places.gossip(from, to);
  const link = { kind: "gossip", line, nodes: [from, to], curve, onclick: () => open.node(from) };
  // Only a straight link has room for a label. The many arcs of a partition have none for signs either.
  const isStraight = to === from + 1;
  const sign = (isStraight || gossip.filter((one) => signs[one.line]).length <= labelLimit) && signs[line];
  if (!covers.length) return { ...link, sign, label: isStraight && sign && `${sign} ${t("picture.noGossip")}` };
  const count = covers.length;
  return {
    ...link, line: "cover", label: isStraight && t("picture.alive", { count, brokers: count > 1 ? t("count.brokers", { count }) : covers[0].broker }),
    arrows: [...new Set(covers.map(({ node }) => node))].map((node) => arrow(node === to ? curve : [...curve].reverse())),
  };
});

/// A sign or label on a link, or false if it has no room.
const badge = (words, { curve, shares }, place, room) => {
  const width = words.length === 1 ? 18 : Math.min(room, Math.ceil(widthOf(words, font))) + 20;
  const height = Math.min(width, 22);
  const [x, y] = place(curve, width, shares) ?? [];
  return x !== undefined && [
    shape("rect", { x: x - width / 2, y: y - height / 2, width, height, rx: height / 2 }), text(words, { x, y, room, ...font, anchor: "middle" }),
  ];
};

/// All lines, and above them their signs and labels. If `isChosen` is given, the links that it rejects by their `row` and `nodes` fade.
export const links = (rows, gossip, places, isChosen, open) => {
  const all = [...heartbeatLinks(rows, places, open), ...gossipLinks(gossip, places, open)]
    .sort((one, other) => layers.indexOf(one.line) - layers.indexOf(other.line));
  const hasFewFaults = all.filter(({ sign, label }) => sign && label).length <= labelLimit;
  const place = markPlacer();
  const group = (role, link, content) => shape("g",
    { class: `${role} ${link.kind} ${link.line}${!isChosen ? "" : isChosen(link) ? " chosen" : " faded"}`, on: { onclick: link.onclick } }, content);
  return [
    ...all.map((link) => group("wire", link, [path(link.curve), ...link.arrows ?? []])),
    ...all.map((link) => {
      const words = places.hasRoomForLabels && (hasFewFaults || link.line === "cover") && link.label || link.sign;
      const room = places.nodes[0].width + 50;
      const content = words && (badge(words, link, place, room) || link.sign && badge(link.sign, link, place, room));
      return content && group("label", link, content);
    }),
  ];
};
