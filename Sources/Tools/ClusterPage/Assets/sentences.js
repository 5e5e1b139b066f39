// The sentence of an event. The server writes it in English; in Chinese it is built from the event's parameters.
//
// events.zh-CN.json has a template for each case of EventFacts, `several.KIND` for a line about several brokers, and `kind.KIND` for
// the lines that need no facts. A part in [brackets] is left out if its parameter is missing or 0. A parameter named `isSomething`
// only selects such a part, and one named `somethingMillis` is a duration.

import chinese from "./events.zh-CN.js";
import { problem } from "./kinds.js";
import { language, listed, short } from "./language.js";

/// The log lines of these events quote a technical reason or give advice, so the reader can open them below the sentence.
const withLogLine = ["diverged", "peerDown", "peerRefused", "frameRefused", "nodeDown"];

/// The filled template; undefined if a value is missing. Values are never scanned for placeholders.
const render = (template, values) => {
  const text = template.replace(/\[(.*?\{(\w+)\}.*?)\]/g, (_, part, name) => values[name] && values[name] !== "0" ? part : "");
  if ([...text.matchAll(/\{(\w+)\}/g)].some(([, name]) => values[name] === undefined)) return undefined;
  return text.replace(/\{(\w+)\}/g, (_, name) => /^is[A-Z]/.test(name) ? "" : name.endsWith("Millis") ? short(Number(values[name])) : values[name])
    .replaceAll("） ", "）");
};

const problemOf = (line) => {
  const subject = line.subject ?? (line.count > 1 ? undefined : listed(line.nodes));
  const { headline } = problem({ ...line, kind: line.cause, subject });
  return headline === line.headline ? undefined : headline;
};

/// The `headline` of a line of `/page/events`, and its `logLine` if that adds something. A stored event may have no
/// parameters, and one of a newer node may have no template: both stay English.
export const event = (line) => {
  const english = { headline: line.headline, lang: "en" };
  if (language !== "zh-CN") return english;
  const { sentence, address, isShutdown } = line.parameters ?? {};
  const key = [...line.count > 1 ? [`several.${line.kind}`] : [`${sentence}.${line.cause}`, sentence], `kind.${line.kind}`]
    .find((name) => Object.hasOwn(chinese, name));
  const text = key && render(chinese[key], {
    count: line.count, ...line.parameters, subject: line.subject, isPartition: line.cause === "partition",
    broker: address === undefined ? "Broker" : `${line.subject ?? ""}（${address}）`,
    problem: key.startsWith("kind.problem") ? problemOf(line) : undefined,
  });
  if (!text) return english;
  return {
    headline: line.nodes.length ? `${listed(line.nodes)}：${text}` : text,
    logLine: withLogLine.includes(sentence) && !isShutdown ? line.headline : undefined,
  };
};
