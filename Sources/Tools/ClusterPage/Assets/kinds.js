// Headlines and advice for problems and differences.
//
// The server words these in English. In Chinese they are built from the catalogue's templates and the line's parameters. A line
// of another release stays English if its template or a parameter is missing.

import { language, listed, t } from "./language.js";
import catalogue from "./problems.zh-CN.js";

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
  // Stored events may have no parameters, and then a merged line has no `count` among them.
  const count = line.subject === undefined && line.count > 1 && line.rank === undefined ? String(line.count) : undefined;
  const parameters = { ...line.parameters?.problem ? {} : { problem: line.kind, subject: line.subject }, count, ...line.parameters };
  const entry = language === "zh-CN" && Object.hasOwn(catalogue, parameters.problem) ? catalogue[parameters.problem] : {};
  const [headline, advice] = (entry[parameters.count ? "several" : "one"] ?? []).map((template) => word(template, parameters));
  return headline === undefined ? { headline: line.headline, advice: line.advice } : { headline, advice };
};

export const difference = problem;

/// A cause can have the advice of one of its effects, its `remedy`. An undecided one has no entry in the catalogue, and no advice.
export const cause = (line) => line.state === "undecided" ? { headline: t("problems.undecided"), advice: undefined }
  : { headline: problem(line).headline, advice: problem({ ...line, ...line.remedy }).advice };
