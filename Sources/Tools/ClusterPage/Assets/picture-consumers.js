// `hearsay demo` only: draws the members of the consumer group, the node that each asks, and the queues that each reads.

import { t } from "./language.js";
import { across } from "./picture-layout.js";
import { isHalted } from "./switches.js";
import { path, shape, text } from "./svg.js";

const padding = 12;
const nameWidth = 58;

/// A group's name and a square for each of its queues, or a remark if `looks` is undefined. An empty look means "not this one".
const queueRow = ([group, looks], x, y, width) => {
  const [left, room] = [x + nameWidth, Math.min(width - nameWidth - 10, 112)];
  const name = text(group, { x, y, look: "soft" });
  if (!looks) return [name, text(t("demo.notInRoute"), { x: left, y, room: room + 8, weight: 600, look: "failed" })];
  const pitch = Math.floor(room / looks.length);
  return [name, ...looks.map((look, id) => shape("g", { class: `queue ${look}` }, [
    shape("rect", { x: left + id * pitch, y: y - 10, width: pitch - 3, height: 20, rx: 4 }),
    look && text(id, { x: left + id * pitch + (pitch - 3) / 2, y, weight: 600, anchor: "middle" }),
  ]))];
};

const box = (place, look, title, remark, queues) => {
  const width = (place.width - padding) / queues.length;
  const marked = queues.flatMap(([group, looks = []]) => looks.flatMap((one, id) => one ? t("demo.queue", { group, id }) : []));
  return shape("g", { class: `box ${look}`, role: "img", "aria-label": [title, remark, ...marked].filter(Boolean).join(" · ") }, [
    shape("rect", { ...place, rx: 7 }),
    text(title, { x: place.x + padding, y: place.y + (queues.length ? 19 : place.height / 2), size: 14, weight: 600, look: "name" }),
    remark && text(remark, { x: place.x + place.width - padding, y: place.y + 19, weight: 600, anchor: "end", look: "unusual" }),
    ...queues.flatMap((row, index) => queueRow(row, place.x + padding + index * width, place.y + 46, width)),
  ]);
};

/// The last box: the queues that nobody reads, or else whether each queue has one reader and the routes are current.
const summary = (groups, nodes, place) => {
  const readers = groups.flatMap(([, queues]) => queues.map(({ length }) => length));
  const count = readers.filter((one) => one === 0).length;
  if (count) {
    const unread = groups.map(([group, queues]) => [group, queues.map(({ length }) => length ? "" : "unread")]);
    return box(place, "summary failed", `✕ ${t("demo.unread", { count })}`, "", unread);
  }
  if (!nodes.some(({ up }) => up)) return box(place, "summary failed", `✕ ${t("demo.noNodes")}`, "", []);
  return readers.length > 0 && readers.every((one) => one === 1) && box(place, "summary healthy", `✓ ${t("demo.oneReader")}`, "", []);
};

export const consumers = ({ members, owners }, nodes, places) => {
  // Members keep the queues of a master that does not run, but cannot read them.
  const groups = Object.keys(owners).sort().map((group) => [group, owners[group].map((readers) => isHalted(`${group}:0`) ? [] : readers)]);
  const parts = members.flatMap(({ node, route }, index) => {
    const [place, number] = [places.members[index], index + 1];
    const queues = groups.map(([group, readers]) => {
      const looks = readers.map((all) => !all.includes(number) ? "" : all.length > 1 ? "twice" : "read");
      // A member reads on until it divides the queues again, also if they have left its route.
      return [group, route && !route.includes(group) && !looks.some(Boolean) ? undefined : looks];
    });
    const count = queues.flatMap(([, looks]) => looks).filter((look) => look === "twice").length;
    const hasLine = nodes[node] && places.hasMembersBeside;
    const title = t(nodes[node] && !hasLine ? "demo.memberAsks" : "demo.member", { number, node: nodes[node]?.name });
    return [
      hasLine && shape("g", { class: "wire lookups" }, [path(across(places.nodes[node], place))]),
      box(place, "member", title, count > 0 && `▲ ${t("demo.readTwice", { count })}`, queues),
    ];
  });
  return [...parts, summary(groups, nodes, places.members.at(-1))];
};
