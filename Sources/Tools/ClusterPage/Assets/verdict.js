// The line at the top of every view that sums up the cluster, and the sign in the tab's title.

import { listed, t } from "./language.js";
import { find, keep, make, mark, say } from "./words.js";

const show = (look, sign, text) => {
  mark(find("verdict"), "class", `verdict ${look}`);
  say(find("verdict").children[0], sign);
  say(find("verdict-text"), text);
  document.title = `${sign} ${find("cluster").textContent || "Hearsay"}`;
};

const looks = { critical: ["bad", "✕"], warning: ["warn", "▲"] };

/// Shows the server's verdict, which is that of `hearsay status`. `translate` gives a headline in the reader's language.
export const take = ({ verdict: { level, cause, causeCount, reason }, nodes, brokers, topicsInUse: [count, , open] = [] }, translate) => {
  const service = [count && t("verdict.topics", { count, open }), reason && translate(reason).split(/: |：/)[0]];
  const tell = (look, sign, text) => show(look, sign, [text, ...service].filter(Boolean).join(t("list.semicolon")));
  const first = cause && translate(cause);
  if (first) return tell(...looks[level], causeCount > 1 ? t("verdict.more", { first, count: causeCount - 1 }) : first);
  if (!brokers) return tell("wait", "○", t("verdict.noBrokers", { count: nodes.length }));
  const values = { node: nodes[0].name, count: nodes.length, brokers: t("count.brokers", { count: brokers }) };
  // Planned work raises no alarm, but sends fail all the same.
  tell(...open < count ? ["wait", "●"] : ["good", "✓"], t(nodes.length === 1 ? "verdict.single" : "verdict.agree", values));
};

/// Shows how many of the topics that clients ask for work.
export const showTopics = ([count, healthy] = []) => {
  find("in-use").hidden = count === undefined;
  mark(find("in-use-text"), "class", healthy < count && "bad");
  say(find("in-use-text"), count ? t("topics.inUse", { count, healthy }) : t("topics.noneInUse"));
};

/// Says which brokers the nodes serve only because of gossip, as `KeptBrokers.sentence` does.
export const showKept = (lines = []) => {
  find("kept").hidden = !lines.length;
  keep(find("kept"), [...lines.keys()], (index) => index, () => make("li"), (element, index) => {
    const { nodes, broker, count } = lines[index];
    say(element, t(count > 1 ? "kept.several" : "kept.one", { count, nodes: listed(nodes), broker }));
  });
};

export const lose = () => show("lost", "⚠", t("verdict.lost"));
