// Headlines and advice for problems, differences and events.
//
// The server words these in English. In Chinese they are built from the catalogue's templates and the line's parameters. A line
// of another release stays English if its template or a parameter is missing.

import chinese from "./kinds.zh-CN.js";
import { fill, language, listed } from "./language.js";
import catalogue from "./problems.zh-CN.js";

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

/// A list parameter: "a, b", or "a, b, +5" if names are left out.
const list = (value) => {
  const names = value.split(", ");
  const more = /^\+\d+$/.test(names.at(-1)) ? Number(names.pop()) : 0;
  return more ? `${names.join("、")} 等 ${names.length + more} 个` : listed(names);
};

const placeholder = /\{(\w+)([*?]?)\}/g;

/// Fills in a template, as `Template` in ProblemCatalogue does. Returns undefined if a required parameter is missing.
const word = (template, parameters) => {
  const isKnown = (part) => [...part.matchAll(placeholder)].every(([, name]) => parameters[name]);
  const kept = template.replace(/\[(.*?)\]/g, (_, clause) => isKnown(clause) ? clause : "");
  if (!isKnown(kept)) return undefined;
  return kept.replace(placeholder, (_, name, form) => form === "?" ? "" : form === "*" ? list(parameters[name]) : parameters[name]);
};

export const problem = (line) => {
  // Events of earlier releases have no parameters, and merged events have no `count` among them.
  const count = line.subject === undefined && line.count > 1 && line.rank === undefined ? String(line.count) : undefined;
  const parameters = { ...line.parameters?.problem ? {} : { problem: line.kind, subject: line.subject }, count, ...line.parameters };
  const entry = language === "zh-CN" && Object.hasOwn(catalogue, parameters.problem) ? catalogue[parameters.problem] : {};
  const [headline, advice] = (entry[parameters.count ? "several" : "one"] ?? []).map((template) => word(template, parameters));
  return headline === undefined ? { headline: line.headline, advice: line.advice } : { headline, advice };
};

export const difference = problem;

export const event = (line) => {
  const fields = values(line, line.cause, line.nodes);
  const cause = problem({ kind: line.cause, count: line.count, subject: fields.count > 1 ? undefined : fields.subject }).headline;
  const headline = text(`event.${line.kind}`, { ...fields, problem: cause });
  if (headline === undefined || (line.kind.startsWith("problem") && cause === undefined)) return { headline: line.headline };
  return { headline: line.nodes.length ? `${listed(line.nodes)}：${headline}` : headline, detail: line.headline };
};
