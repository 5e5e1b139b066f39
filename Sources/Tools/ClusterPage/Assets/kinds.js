// Headlines and advice for problems, differences and events.
//
// The server words these in English. In Chinese they are built from the structured fields, and the server's sentence becomes the
// `detail`. A kind without a Chinese text stays English.

import chinese from "./kinds.zh-CN.js";
import { fill, language, listed } from "./language.js";

const text = (key, values = {}) => language === "zh-CN" && Object.hasOwn(chinese, key) ? fill(chinese[key], values) : undefined;

/// These kinds have a noun before the name in their subject, as in "view office".
const prefixedKinds = ["addressClash", "changedBrokerID", "unmappedBroker", "orderedTopic", "missingTopic"];

/// The values for a line's placeholders. A line has a subject unless it is about several members, or about the nodes themselves.
const values = (line, kind, nodes) => {
  const subject = prefixedKinds.includes(kind) ? line.subject?.replace(/^(view|topic) /, "") : line.subject;
  const count = subject === undefined ? Math.max(1, line.count) : 1;
  return {
    count, subject: subject ?? listed(nodes), nodes: listed(nodes), others: listed(line.here ?? []),
    brokers: subject ?? text(count > 1 ? "members.brokers" : "members.anyBroker", { count }), peer: subject ?? text("members.anyPeer"),
  };
};

const card = (key, line, nodes) => {
  const fields = values(line, line.kind, nodes);
  const headline = text(key, fields);
  if (headline === undefined) return { headline: line.headline, advice: line.advice };
  return { headline, advice: text(`${key}.advice`, fields), detail: `${line.headline} → ${line.advice}` };
};

export const problem = (line) => card(`problem.${line.kind}`, line, []);

export const difference = (line) => card(line.cause ? `cause.${line.cause}` : `difference.${line.kind}`, line, line.there);

export const event = (line) => {
  const fields = values(line, line.cause, line.nodes);
  const problem = text(`problem.${line.cause}`, fields);
  const headline = text(`event.${line.kind}`, { ...fields, problem });
  if (headline === undefined || (line.kind.startsWith("problem") && problem === undefined)) return { headline: line.headline };
  return { headline: line.nodes.length ? `${listed(line.nodes)}：${headline}` : headline, detail: line.headline };
};
