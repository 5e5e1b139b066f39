// Draws the picture's boxes: broker groups and nodes.

import { listed, t } from "./language.js";
import { isReady, stateName } from "./nodes.js";
import { shape, text, widthOf } from "./svg.js";

/// The sign and the CSS class of each note. The signs are those of the broker table.
const looks = {
  lost: ["✕", "failed"], missing: ["✕", "failed"], problem: ["✕", "failed"], aside: ["⊘", "excluded"], protected: ["◆", "covered"],
  learned: ["◇", "covered"], late: ["▲", "unusual"], drained: ["●", "drained"], noSends: ["●", "unusual"], gone: ["–", "removed"],
  sendsFail: ["✕", "failed"],
};
const lineHeight = 17;

/// A box that acts as a button. Each line has `forms`, the longest first, and shows the first that fits.
/// Lines that have no room are only in the tooltip and in the text for screen readers.
const box = ({ isNarrow, ...place }, lines, look, attributes) => {
  const whole = lines.map(({ forms }) => forms[0]).join(" · ");
  const shown = lines.slice(0, Math.floor((place.height - 8) / lineHeight));
  const [padding, nameSize, lineSize] = isNarrow ? [8, 13, 11] : [14, 15, 12];
  const room = place.width - 2 * padding;
  return shape("g", { class: `box ${look}`, role: "button", tabindex: 0, "aria-label": whole, ...attributes }, [
    shape("title", {}, whole),
    shape("rect", { ...place, rx: look.endsWith("drained") ? 24 : 7 }),
    ...shown.map(({ forms, look }, index) => {
      const font = { size: index ? lineSize : nameSize, weight: index && !look ? 400 : 600 };
      const y = place.y + place.height / 2 + (index - (shown.length - 1) / 2) * lineHeight - (index ? 0 : 1);
      const words = forms.find((form) => widthOf(form, font) <= room) ?? forms.at(-1);
      return text(words, { x: place.x + padding, y, room, ...font, look: index ? look ?? "soft" : "name" });
    }),
  ]);
};

/// A note names its nodes, unless it holds for all that respond.
const noteLine = ({ state, role, at }, nodes) => {
  const [sign, look] = looks[state];
  const word = t(state === "problem" ? "picture.problem" : `cell.${state}`);
  const isEverywhere = !at || at.length === nodes.filter(({ up }) => up).length;
  const places = isEverywhere ? [] : [listed(at.map((node) => nodes[node].name)), t("count.nodes", { count: at.length })];
  const forms = isEverywhere ? [word] : places.map((place) => t(["noSends", "sendsFail"].includes(state) ? `cell.${state}At` : "picture.at", { state: word, nodes: place }));
  return { look, forms: forms.map((form) => `${sign} ${role ? `${t(`role.${role}`)} ` : ""}${form}`) };
};

const roles = ({ replicas }) => {
  const masters = replicas.filter(({ role }) => role === "master").map(() => t("role.master"));
  const count = replicas.filter(({ role }) => role === "slave").length;
  return [...masters, ...count ? [t("picture.slaves", { count })] : []].join(" + ");
};

const partsOf = (name) => name.match(/\p{L}+|\d+|./gsu) ?? [];

/// A name without the parts that all names of its shape share: `…rack01…` of `prod-eu-rack01-primary` beside `prod-eu-rack02-primary`.
/// The word before a number stays.
const distinct = (name, names) => {
  const own = partsOf(name);
  const alike = names.filter((other) => other !== name).map(partsOf)
    .filter((parts) => parts.length === own.length && parts.filter((part, index) => part === own[index]).length > own.length / 2);
  if (!alike.length) return name;
  const differs = own.map((part, index) => alike.some((parts) => parts[index] !== part));
  const isKept = (index) => differs[index] || (differs[index + 1] && /\d/.test(own[index + 1]) && /\p{L}/u.test(own[index]));
  return own.map((part, index) => isKept(index) ? part : "…").join("").replace(/…+/g, "…");
};

export const groupBox = ({ groups, cluster, notes, isRest }, { nodes, hasClusters, groupNames }, place, attributes) => {
  const count = groups.length;
  const title = isRest ? t("picture.moreGroups", { count }) : count > 1 ? t("picture.groups", { count }) : groups[0].name;
  const brokers = groups.reduce((sum, { replicas }) => sum + replicas.length, 0);
  const facts = [hasClusters && cluster, count > 1 ? brokers && t("count.brokers", { count: brokers }) : roles(groups[0])].filter(Boolean);
  // A few folded groups are named, so that a fault can be found without a click.
  const names = count > 1 && count <= 5 && [hasClusters && cluster, groups.map(({ name }) => name).join(t("list.comma"))].filter(Boolean).join(" · ");
  const unusual = isRest && groups.filter((group) => group.notes.length).length;
  return box(place, [
    { forms: [title, ...count === 1 && !isRest ? [distinct(title, groupNames), title] : []] },
    ...facts.length ? [{ forms: [names, facts.join(" · "), facts[0]].filter(Boolean) }] : [],
    ...unusual ? [{ forms: [`▲ ${t("picture.unusual", { count: unusual })}`], look: "unusual" }] : [],
    ...count > 1 && groups.every(({ isOnTime }) => isOnTime) ? [{ forms: [`✓ ${t("picture.onTime")}`] }] : [],
    ...notes.map((note) => noteLine(note, nodes)),
  ], `group ${count > 1 ? "folded" : "single"} ${notes.length ? looks[notes[0].state][1] : "usual"}`, attributes);
};

export const nodeBox = (index, { nodes, gossip }, place, attributes) => {
  const node = nodes[index];
  // Where a host name has no room, its first part is enough, unless another node has the same.
  const firstPart = (one) => one.name.replace(/^([a-z][^.]*)\..+/i, "$1");
  const isUnique = nodes.filter((one) => firstPart(one) === firstPart(node)).length === 1;
  const name = { forms: isUnique ? [node.name, firstPart(node)] : [node.name] };
  if (!node.up) return box(place, [name, { forms: [`✕ ${t("picture.noResponse")}`], look: "failed" }], "node failed", attributes);
  const lost = gossip.filter(({ from, to, line }) => ["broken", "cut"].includes(line) && [from, to].includes(index))
    .map(({ from, to }) => nodes[from === index ? to : from].name);
  const peers = [listed(lost), t("count.nodes", { count: lost.length })].map((names) => t("picture.noGossipWith", { nodes: names }));
  return box(place, [
    name,
    !isReady(node) && { forms: [`● ${stateName(node.state)}`], look: "unusual" },
    lost.length && { forms: [...peers, t("picture.peers", { count: lost.length })].map((form) => `✕ ${form}`), look: "failed" },
    { forms: [t("picture.lists", { count: node.brokers ?? 0 })] },
    (node.mode ?? "off") === "off" && { forms: [t("picture.gossipOff")] },
  ].filter(Boolean), `node ${isReady(node) ? "usual" : "unusual"}`, attributes);
};
