// The cards of the overview: one for each cause with its effects, and one for each problem or difference that has no cause.

import * as kinds from "./kinds.js";
import { short, t } from "./language.js";
import { makeMembers, showMembers } from "./members.js";
import { patch } from "./patch.js";
import { linkTo } from "./views.js";
import { clock, find, keep, make, mark, say } from "./words.js";

/// How long a resolved difference is still shown, in milliseconds, and how many of them.
const resolvedLife = 60_000;
const resolvedLimit = 5;

/// The topics and the brokers that one card links to. A last link leads to the view that lists the others.
const linkLimit = 10;

const signs = { critical: "✕", warning: "▲", notice: "●", healed: "✓" };

/// What the server sent last. It repeats a list only when the list has changed.
const state = {
  findings: [], causes: [], problemGroups: [], problemGroupCount: 0, differenceGroups: [], differenceGroupCount: 0,
};
let resolved = [];

const makeCard = () => make("li", {},
  make("p", { class: "what" }, make("span"), make("span", { class: "since" })), make("ul", { class: "effects" }),
  make("p", { class: "advice" }), make("div", { class: "links" }), makeMembers());

/// Zero or one paragraph of links. `kind` is `topic` or `broker`.
const linkRow = (kind, names = []) => !names.length ? [] : [make("p", { class: "inline" },
  make("span", { class: "hint" }, t(`problems.${kind}s`)), ...names.slice(0, linkLimit).map((name) => linkTo(kind, name)),
  ...names.length > linkLimit ? [make("a", { href: `#${kind}s` }, t("problems.others"))] : [])];

const showCard = (element, card) => {
  const [title, effects, advice, links, members] = element.children;
  mark(element, "class", card.look);
  say(title.firstChild, card.look ? `${signs[card.look]} ${card.headline}` : card.headline);
  say(title.lastChild, card.time ?? "");
  keep(effects, [...(card.effects ?? []).keys()], (index) => index, () => make("li"),
    (item, index) => say(item, t("problems.effect", { effect: kinds.problem(card.effects[index]).headline })));
  say(advice, card.advice ? `→ ${card.advice}` : "");
  patch(links, [...linkRow("topic", card.topics), ...linkRow("broker", card.brokers)]);
  showMembers(members, card);
};

const duration = (line) => line.since === undefined ? undefined : t("time.for", { time: short(clock.now() - line.since) });

const showCards = (id, cards, hidden, key) => {
  // A card keeps its element, and so its open list, while its members change.
  const seen = new Map();
  const keyOf = (card) => {
    const cause = JSON.stringify([card.look, card.state ?? card.cause ?? card.kind, card.there]);
    seen.set(cause, (seen.get(cause) ?? 0) + 1);
    return `${cause} ${seen.get(cause)}`;
  };
  keep(find(id), hidden > 0 ? [...cards, { headline: t(key, { count: hidden }) }] : cards, keyOf, makeCard, showCard);
};

/// The differences in `before` that have ended well. One also ends when its node stops responding or its broker fails.
const findResolved = (before, round) => {
  if (state.differenceGroupCount > state.differenceGroups.length) return [];
  const group = (name) => name.replace(/:\d+$/, "");
  const troubled = new Set([...state.problemGroups, ...state.differenceGroups].flatMap((line) => line.members.map(group)));
  const isUp = (name) => round.nodes.some((node) => node.name === name && node.up);
  return before.filter((line) => line.there.every(isUp) && !line.members.some((name) => troubled.has(group(name))))
    .map((line) => ({ ...line, at: round.t }));
};

const resolvedCard = (line) => ({
  ...line, look: "healed", headline: t("problems.resolved", { problem: kinds.difference(line).headline }), advice: undefined,
  time: t("time.ago", { time: short(clock.now() - line.at) }),
});

/// The links of a cause are those of its effects. A group needs no link beside that of its master.
const linksOf = (index) => {
  const effects = [...state.problemGroups, ...state.differenceGroups].filter(({ explainedBy }) => explainedBy === index);
  const [topics, brokers] = ["topics", "brokers"].map((name) => new Set(effects.flatMap((line) => line[name] ?? [])));
  return { topics: [...topics], brokers: [...brokers].filter((name) => !brokers.has(`${name}:0`)) };
};

/// Shows a round's cards. Returns the single `findings`.
export const take = (round) => {
  const before = state.differenceGroups;
  for (const name of Object.keys(state)) state[name] = round[name] ?? state[name];
  const hasReturned = (line) => state.differenceGroups.some((now) => now.cause === line.cause && `${now.there} ${now.members}` === `${line.there} ${line.members}`);
  // A full state can come from a restarted server, which has another clock.
  resolved = round.whole ? [] : [...round.differenceGroups ? findResolved(before, round) : [], ...resolved]
    .filter((line) => round.t - line.at < resolvedLife && !hasReturned(line)).slice(0, resolvedLimit);
  const causes = state.causes.map((line, index) =>
    ({ ...line, ...kinds.cause(line), ...linksOf(index), isProblem: state.problemGroups.some(({ explainedBy }) => explainedBy === index) }));
  const cardsOf = (lines, isProblem) => [
    ...causes.filter((cause) => cause.isProblem === isProblem),
    ...lines.filter((line) => line.explainedBy === undefined).map((line) => ({ ...line, ...kinds.problem(line) })),
  ].map((card) => ({ ...card, look: card.level, time: duration(card) })).sort((one, other) => one.rank - other.rank);
  const [problems, differences] = [cardsOf(state.problemGroups, true), cardsOf(state.differenceGroups, false)];
  // The list with the most harmful card comes first, and notices never stand above a difference.
  const [serious, notices] = [false, true].map((isNotice) => problems.filter((card) => (card.level === "notice") === isNotice));
  const isDifferenceFirst = differences.length > 0 && serious.every((card) => differences[0].rank < card.rank);
  const isSplit = differences.length > 0 && !isDifferenceFirst;
  showCards("findings", isSplit ? serious : [...serious, ...notices], state.problemGroupCount - state.problemGroups.length, "problems.moreFindings");
  showCards("differences", [...differences, ...isSplit ? notices : [], ...resolved.map(resolvedCard)],
    state.differenceGroupCount - state.differenceGroups.length, "problems.moreDifferences");
  const [first, second] = (isDifferenceFirst ? ["differences", "findings"] : ["findings", "differences"]).map((id) => find(id));
  if (first.nextElementSibling !== second) first.after(second);
  find("problems").hidden = !(problems.length + differences.length + resolved.length);
  return state.findings;
};

/// The headline of a card in the reader's language. The only cause without a card is that the nodes' digests differ.
export const translate = (headline) => {
  const line = [...state.causes, ...state.problemGroups, ...state.differenceGroups].find((one) => one.headline === headline);
  return line ? kinds.problem(line).headline : t("verdict.differ");
};
