// `hearsay demo` only: the step of its story, its counts, and which member of the consumer group reads which queue.

import { listed, number, t } from "./language.js";
import { find, keep, make, mark, say } from "./words.js";

/// Fills a table row with cells of the form `[text, class]`; the first is the row's header.
const fillRow = (row, cells) => keep(row, [...cells.keys()], (index) => index, (index) => make(index ? "td" : "th"), (cell, index) => {
  say(cell, cells[index][0]);
  mark(cell, "class", cells[index][1]);
});

const fill = (id, rows) => keep(find(id), [...rows.keys()], (index) => index, () => make("tr"), (row, index) => fillRow(row, rows[index]));

const owner = (members) =>
  [t(members.length ? "demo.member" : "demo.nobody", { count: members.length, members: listed(members.map(String)) }), members.length === 1 ? `m${members[0]}` : "harm"];

export const show = (demo) => {
  find("demo").hidden = find("gossip").hidden = !demo;
  find("switches").disabled = Boolean(demo) && demo.step !== "ended";
  if (!demo) return;
  const { step, gossips, counts, owners } = demo;
  // Once the switches work, they stand beside the counts that they change.
  if (step === "ended" && !find("demo").contains(find("switches"))) find("demo-panels").append(find("switches"));
  const mode = t(gossips ? "demo.withGossip" : "demo.apache");
  say(find("demo-step"), t(step === "ended" ? "demo.next" : `demo.${step}`, { mode }));
  say(find("gossip"), t(gossips ? "demo.turnOff" : "demo.turnOn"));
  find("gossip").value = gossips ? "gossipOff" : "gossipOn";
  const titles = [t("demo.apache"), t("demo.withGossip"), ...step === "ended" ? [t("demo.now", { mode })] : []];
  const cell = (name, value) => value === undefined ? ["–"] : [number(value), name !== "sent" && (value ? "harm" : "none")];
  fill("demo-counts", [[[t("demo.messages")], ...titles.map((title) => [title])], ...["sent", "twice", "waited", "failed"]
    .map((name) => [[t(`demo.${name}`)], ...titles.map((_, column) => cell(name, counts[column] && (counts[column][name] ?? 0)))])]);
  const groups = Object.keys(owners).sort();
  fill("demo-owners", [[[t("demo.readers")], ...groups.map((group) => [group])],
    ...(owners[groups[0]] ?? []).map((_, id) => [[t("demo.queue", { id })], ...groups.map((group) => owner(owners[group][id]))])]);
};
