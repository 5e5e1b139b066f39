// `hearsay demo` only: the step of its story above the picture, and its counts below.

import { number, t } from "./language.js";
import { sayOneOf } from "./switches.js";
import { find, keep, make, mark, say } from "./words.js";

const names = ["sent", "twice", "waited", "failed"];
const steps = ["starting", "cut", "removed", "restored", "restarting", "kept", "recap"];

/// The picture and the counts come first, and the switches stand beside the counts that they change. Another server can follow
/// the demo at its address.
const arrange = (isDemo) => {
  const [scene, switches] = [find("scene"), find("switches")];
  if (scene.contains(switches) === isDemo) return;
  find("main").prepend(isDemo ? scene : switches);
  if (isDemo) find("demo-panels").append(switches);
};

export const show = (demo) => {
  const isTelling = Boolean(demo) && demo.step !== "ended";
  find("demo").hidden = find("demo-step").hidden = find("gossip").hidden = !demo;
  find("switches").disabled = isTelling;
  document.body.classList.toggle("story", isTelling);
  arrange(Boolean(demo));
  if (!demo) return;
  const { step, gossips, counts } = demo;
  const modes = [t("demo.apache"), t("demo.withGossip")];
  const mode = modes[Number(gossips)];
  const inEachMode = (key) => modes.map((one) => t(key, { mode: one }));
  sayOneOf(find("demo-step"), t(`demo.${isTelling ? step : "recap"}`, { mode }), steps.flatMap((one) => inEachMode(`demo.${one}`)));
  mark(find("demo-step"), "data-step", step);
  const switching = [t("demo.turnOn"), t("demo.turnOff")];
  sayOneOf(find("gossip"), switching[Number(gossips)], switching);
  find("gossip").value = gossips ? "gossipOff" : "gossipOn";
  const titles = [t("demo.withoutGossip"), t("demo.withGossip"), t("demo.now", { mode })];
  const makeRow = () => make("tr", {}, make("th", {}, make("span")), ...names.map(() => make("td")));
  keep(find("demo-counts"), [...titles.keys()], (index) => index, makeRow, ({ children: [head, ...cells] }, index) => {
    sayOneOf(head.firstChild, titles[index], index === 2 ? inEachMode("demo.now") : []);
    for (const [column, name] of names.entries()) {
      const value = counts[index]?.[name] ?? 0;
      say(cells[column], counts[index] ? number(value) : "–");
      // A zero is good only if messages were sent.
      mark(cells[column], "class", name !== "sent" && (value ? "harm" : counts[index]?.sent > 0 && "none"));
    }
  });
};
