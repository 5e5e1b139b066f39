// Navigation. The URL fragment is the whole state of the page: a view and its parameters, as in `#clients&search=billing`.
//
// `topic=NAME` opens a route in the view of topics. `broker=NAME:ID` opens a dialog above any view, by default that of brokers.

import { find, make, mark } from "./words.js";

const links = [...document.querySelectorAll("nav a")];
const names = links.map((link) => link.hash.slice(1));
/// The controls that show a parameter.
const fields = [...document.querySelectorAll("[data-key]")];

const dialogKeys = ["broker", "address", "node", "brokerSearch"];
const keys = ["topic", "view", "search", "system", "cluster", "problems", "groups", "span", "page", ...dialogKeys];

/// What the URL names: the `shown` view, and the parameters that are not empty.
export let place = {};
let onChange;
let isFollowing = false;

/// Text that is not validly encoded was typed by hand, like `%RETRY%billing`, and means itself.
export const decode = (text) => {
  try { return decodeURIComponent(text); } catch { return text; }
};

const impliedView = ({ topic, broker }) => topic ? "topics" : broker ? "brokers" : undefined;

const parse = (fragment) => {
  const parts = fragment.slice(1).split("&");
  const parameters = Object.fromEntries(parts.map((part) => part.match(/^(\w+)=(.+)$/))
    .filter((match) => keys.includes(match?.[1])).map(([, key, value]) => [key, decode(value)]));
  return { ...parameters, shown: parts.find((part) => names.includes(part)) ?? impliedView(parameters) ?? "overview" };
};

const fragment = (target) => "#" + [
  ...target.shown === impliedView(target) ? [] : [target.shown],
  ...keys.filter((key) => target[key]).map((key) => `${key}=${encodeURIComponent(target[key])}`),
].join("&");

/// The present place without its dialog.
export const behind = () => Object.fromEntries(Object.entries(place).filter(([key]) => !dialogKeys.includes(key)));

/// The fragment of a broker's dialog above the present view, of another page, or of a topic's route. The table of topics keeps its filters.
export const hrefOf = (kind, name) =>
  fragment({ ...kind !== "topic" || place.shown === "topics" ? behind() : { shown: "topics" }, [kind]: name });

/// A link to the broker or topic with this name.
export const linkTo = (kind, name) => make("a", { href: hrefOf(kind, name) }, name);

const isShown = (element) => element.closest("[data-views]")?.dataset.views.split(" ").includes(place.shown) ?? true;

const defaultOf = (field) => field.querySelector("option[selected]")?.value ?? "";

const fill = (field, isFirst) => {
  const [before, wanted] = [field.value, place[field.dataset.key]];
  if (field.type === "checkbox") field.checked = Boolean(wanted);
  else if (before !== (wanted ?? defaultOf(field))) {
    field.value = wanted ?? defaultOf(field);
    if (field.selectedIndex < 0) field.value = defaultOf(field);
    if (!isFirst) field.dispatchEvent(new Event("change"));
  }
};

const follow = () => {
  const before = place.shown;
  place = parse(location.hash);
  if (place.shown !== before) {
    const focused = document.activeElement;
    for (const link of links) mark(link, "aria-current", link.hash === `#${place.shown}` && "page");
    for (const part of document.querySelectorAll("[data-views]")) part.classList.toggle("away", !isShown(part));
    if (focused && !isShown(focused)) find("main").focus();
    scrollTo(0, 0);
  }
  isFollowing = true;
  for (const field of fields.filter(isShown)) fill(field, before === undefined);
  isFollowing = false;
  onChange();
};

/// Goes to a place. Back returns to the present one, unless the new one `replaces` it.
export const go = (target, replaces = false) => {
  if (fragment(target) !== fragment(place)) history[replaces ? "replaceState" : "pushState"](null, "", fragment(target));
  follow();
};

const takeField = ({ target: field }) => {
  const value = field.type === "checkbox" ? field.checked ? "1" : "" : field.value === defaultOf(field) ? "" : field.value;
  const { key } = field.dataset;
  // Another filter gives another list.
  const page = dialogKeys.includes(key) || key === "view" ? place.page : undefined;
  if (!isFollowing && isShown(field) && value !== (place[key] ?? "")) go({ ...place, page, [key]: value }, true);
};

/// Calls back now, and whenever `place` has changed.
export const begin = (callback) => {
  onChange = callback;
  addEventListener("hashchange", follow);
  for (const field of fields) for (const name of ["input", "change"]) field.addEventListener(name, takeField);
  follow();
};

// Following this link would replace the fragment, and so leave the view.
find("skip").addEventListener("click", (event) => {
  event.preventDefault();
  find("main").focus();
});
