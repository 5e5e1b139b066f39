// `hearsay run` and `hearsay demo` only: links that can be cut, processes that can be paused, killed and started again.
//
// A control never moves, because the next click would hit another one. Whatever grows and shrinks stands below the controls, and a
// text above or among them has the room of its longest form.

import { t } from "./language.js";
import { find, keep, make, mark, say } from "./words.js";

let token;
let positions = { parties: [], links: [], cuts: [] };
let links = new Set();
let cuts = new Set();

const key = (from, to) => JSON.stringify([from, to]);

/// Whether one of a broker's and a node's links to each other is cut.
export const isCut = (broker, node) => cuts.has(key(broker, node)) || cuts.has(key(node, broker));

/// Whether a process is paused or stopped.
export const isHalted = (name) => positions.parties.some((party) => party.name === name && party.state !== "up");

/// Shows a text in the room of the largest of `all`.
export const sayOneOf = (element, text, all) => {
  element.classList.add("steady");
  if (!element.firstChild) element.append(make("span"), ...all.map((one) => make("span", { "data-room": one })));
  say(element.firstChild, text);
};

/// Takes the token of a new connection.
export const allow = (word) => {
  token = word;
  say(find("switch-answer"), "");
  find("switches").hidden = !word;
};

const change = async (parameters) => {
  try {
    const answer = await fetch(`page/switch?${new URLSearchParams(parameters)}`, { method: "POST", headers: { "X-Hearsay-Token": token } });
    say(find("switch-answer"), answer.ok ? "" : t("faults.failed", { reason: (await answer.json()).error ?? answer.status }));
  } catch (error) {
    say(find("switch-answer"), t("faults.failed", { reason: error.message }));
  }
};

const toggle = (from, to, arrow) => {
  const button = make("button", { type: "button", class: "toggle", "aria-pressed": "false" }, arrow);
  button.addEventListener("click", () => change({ do: cuts.has(key(from, to)) ? "heal" : "cut", from, to }));
  button.show = () => {
    const is = cuts.has(key(from, to));
    mark(button, "aria-pressed", String(is));
    mark(button, "aria-label", t(is ? "faults.restoreLink" : "faults.cutLink", { from, to }));
    mark(button, "title", `${from} → ${to}: ${t(is ? "faults.isCut" : "faults.isUp")}`);
    say(button, is ? "✂" : arrow);
  };
  return button;
};

/// A button that does one of `deeds` to a process.
const action = (name, ...deeds) => {
  const button = make("button", { type: "button", class: "act" });
  button.show = (what, isOff) => {
    sayOneOf(button, t(`action.${what}`), deeds.map((deed) => t(`action.${deed}`)));
    mark(button, "aria-label", `${t(`action.${what}`)} ${name}`);
    button.deed = what;
    button.disabled = isOff;
  };
  button.addEventListener("click", () => change({ do: button.deed, process: name }));
  return button;
};

const makeRow = (party, nodes) => {
  const pause = action(party.name, "pause", "resume");
  const kill = action(party.name, "kill", "restart");
  const state = make("span", { class: "state" }, make("span"));
  const row = make("tr", {}, make("th", { scope: "row" }, party.name), make("td", {}, state), make("td", {}, pause, kill));
  const toggles = [];
  for (const node of nodes) {
    const cell = make("td", { class: "pair" });
    for (const [from, to, arrow] of [[party.name, node.name, "→"], [node.name, party.name, "←"]]) {
      if (!links.has(key(from, to))) continue;
      // Between two nodes each direction has its switch in the sender's row.
      if (party.node && arrow === "←") continue;
      const button = toggle(from, to, arrow);
      toggles.push(button);
      cell.append(button);
    }
    if (!cell.childNodes.length) cell.append(make("span", { class: "none", "aria-hidden": "true" }, "·"));
    row.append(cell);
  }
  row.show = (now) => {
    sayOneOf(state.firstChild, t(`process.${now.state}`), ["up", "paused", "down"].map((one) => t(`process.${one}`)));
    mark(state, "class", `state ${now.state}`);
    pause.show(now.state === "paused" ? "resume" : "pause", now.state === "down");
    kill.show(now.state === "down" ? "restart" : "kill", false);
    for (const button of toggles) button.show();
  };
  return row;
};

/// Takes how everything is.
export const take = (now) => {
  // The reason of a failed action is about the state at that time.
  if (JSON.stringify([now.parties, now.cuts]) !== JSON.stringify([positions.parties, positions.cuts])) say(find("switch-answer"), "");
  positions = now;
  links = new Set(now.links.map(([from, to]) => key(from, to)));
  cuts = new Set(now.cuts.map(([from, to]) => key(from, to)));
  const nodes = now.parties.filter((party) => party.node);
  keep(find("board-heads"), [t("faults.process"), t("faults.state"), "", ...nodes.map((node) => node.name)].map((text, place) => ({ text, place })),
    ({ text, place }) => `${place} ${text}`, ({ text }) => make(text ? "th" : "td", text ? { scope: "col" } : {}, text));
  const parties = [...now.parties.filter((party) => !party.node), ...nodes];
  keep(find("board-rows"), parties, (party) => `${party.name} ${nodes.length}`, (party) => makeRow(party, nodes), (row, party) => row.show(party));
  find("heal").disabled = cuts.size === 0;
  find("legend-cut").hidden = cuts.size === 0;
};

find("heal").addEventListener("click", () => change({ do: "healAll" }));
find("gossip").addEventListener("click", (event) => change({ do: event.currentTarget.value }));
