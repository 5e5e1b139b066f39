// `hearsay demo` only: the step of its story above the picture, and its counts below.

import { number, t } from "./language.js";
import { find, keep, make, mark, say } from "./words.js";

const names = ["sent", "twice", "waited", "failed"];

/// Fills a table row with cells of the form `[text, class]`; the first is the row's header.
const fillRow = (row, cells) => keep(row, [...cells.keys()], (index) => index, (index) => make(index ? "td" : "th"), (cell, index) => {
  say(cell, cells[index][0]);
  mark(cell, "class", cells[index][1]);
});

export const show = (demo) => {
  const isTelling = Boolean(demo) && demo.step !== "ended";
  find("demo").hidden = find("demo-step").hidden = find("gossip").hidden = !demo;
  find("switches").disabled = isTelling;
  document.body.classList.toggle("story", isTelling);
  if (!demo) return;
  const { step, gossips, counts } = demo;
  // Once the switches work, they stand beside the counts that they change.
  if (!isTelling && !find("demo").contains(find("switches"))) find("demo-panels").append(find("switches"));
  const mode = t(gossips ? "demo.withGossip" : "demo.apache");
  say(find("demo-step"), t(isTelling ? `demo.${step}` : "demo.next", { mode }));
  mark(find("demo-step"), "data-step", step);
  say(find("gossip"), t(gossips ? "demo.turnOff" : "demo.turnOn"));
  find("gossip").value = gossips ? "gossipOff" : "gossipOn";
  const titles = [t("demo.withoutGossip"), t("demo.withGossip"), ...isTelling ? [] : [t("demo.now", { mode })]];
  const cell = (name, value = 0) => [number(value), name !== "sent" && (value ? "harm" : "none")];
  keep(find("demo-counts"), [...titles.keys()], (index) => index, () => make("tr"), (row, index) =>
    fillRow(row, [[titles[index]], ...names.map((name) => counts[index] ? cell(name, counts[index][name]) : ["–"])]));
};
