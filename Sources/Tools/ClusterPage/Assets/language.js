// The reader's language: choosing it, looking up texts, and formatting numbers, durations and lists.

import english from "./en.js";
import chinese from "./zh-CN.js";

const tables = { en: english, "zh-CN": chinese };
const storageKey = "hearsay.language";

/// The language in `?lang=`, else the one chosen earlier, else the browser's first language that the page has.
const choose = () => {
  const known = (name) => Object.hasOwn(tables, name) ? name : undefined;
  const asked = known(new URLSearchParams(location.search).get("lang"));
  let stored;
  try {
    if (asked) {
      localStorage.setItem(storageKey, asked);
      // A link that the reader copies later must not change the language of whoever opens it.
      history.replaceState(null, "", location.pathname + location.hash);
    }
    stored = known(localStorage.getItem(storageKey));
  } catch { /* Storage is blocked, so the choice stays in the URL. */ }
  const preferred = navigator.languages.find((name) => /^(en|zh)\b/i.test(name)) ?? "en";
  return asked ?? stored ?? (/^zh/i.test(preferred) ? "zh-CN" : "en");
};

export const language = choose();

export const number = (value) => value.toLocaleString(language);

/// Replaces each `{name}` in a template. `one|many` selects a form by `values.count`. Values are never scanned for placeholders.
export const fill = (template, values) => {
  const forms = template.split("|");
  return (values.count === 1 ? forms[0] : forms.at(-1))
    .replace(/\{(\w+)\}/g, (_, name) => typeof values[name] === "number" ? number(values[name]) : values[name] ?? "");
};

export const hasText = (key) => Object.hasOwn(tables[language], key);

/// The text for a key, in the reader's language.
export const t = (key, values = {}) => {
  if (hasText(key)) return fill(tables[language][key], values);
  console.error(`There is no ${language} text for ${key}`);
  return key;
};

/// A duration in milliseconds, with the precision of `DurationText.short`.
export const short = (milliseconds) => {
  const tenths = Math.floor(Math.max(0, milliseconds) / 100);
  const seconds = Math.floor(tenths / 10);
  const [minutes, hours] = [Math.floor(seconds / 60), Math.floor(seconds / 3600)];
  if (seconds < 10) return t("time.seconds", { seconds: `${seconds}.${tenths % 10}` });
  if (seconds < 120) return t("time.seconds", { seconds });
  if (hours < 2) return t("time.minutes", { minutes, seconds: seconds % 60 });
  if (hours < 48) return t("time.hours", { hours, minutes: minutes % 60 });
  return t("time.days", { days: Math.floor(hours / 24), hours: hours % 24 });
};

/// Names as a phrase: "a, b and c".
export const listed = (names) =>
  names.length < 2 ? names.join("") : t("list.and", { first: names.slice(0, -1).join(t("list.comma")), last: names.at(-1) });

export const rate = (value) => value >= 100 ? number(Math.round(value)) : (Math.round(value * 10) / 10).toFixed(1);

export const timeOfDay = (date) => date.toLocaleTimeString("en-GB");

/// Fills in the texts that page.html names by key, and connects the language switch.
export const translatePage = () => {
  document.documentElement.lang = language;
  for (const element of document.querySelectorAll("[data-text]")) element.textContent = t(element.dataset.text);
  for (const element of document.querySelectorAll("[data-label]")) element.setAttribute("aria-label", t(element.dataset.label));
  for (const element of document.querySelectorAll("[data-hint]")) element.placeholder = t(element.dataset.hint);
  const other = language === "en" ? "zh-CN" : "en";
  const button = document.getElementById("language");
  [button.lang, button.textContent] = [other, tables[other]["language.name"]];
  button.addEventListener("click", () => location.replace(`?lang=${other}${location.hash}`));
};
