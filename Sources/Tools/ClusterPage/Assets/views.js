// Navigation. The URL fragment names a view (`#clients`), a topic (`#topic=NAME`) or a broker (`#broker=NAME:ID`).

import { find, mark } from "./words.js";

const links = [...document.querySelectorAll("nav a")];
const names = links.map((link) => link.hash.slice(1));

let current;
/// The fragment of the view behind the broker dialog.
let behind = "#brokers";
let handlers;

const parse = (fragment) => {
  const [, kind, name] = fragment.match(/^#(broker|topic)=(.+)$/) ?? [];
  try {
    if (kind) return { view: kind === "topic" ? "topics" : parse(behind).view, [kind]: decodeURIComponent(name) };
  } catch { /* A name with a bad escape sequence leads to the overview. */ }
  return { view: names.includes(fragment.slice(1)) ? fragment.slice(1) : "overview" };
};

const follow = () => {
  const { view, broker, topic } = parse(location.hash);
  if (broker === undefined) behind = location.hash;
  if (view !== current) {
    current = view;
    for (const link of links) mark(link, "aria-current", link.hash === `#${view}` && "page");
    for (const part of document.querySelectorAll("[data-views]")) part.classList.toggle("away", !part.dataset.views.split(" ").includes(view));
    scrollTo(0, 0);
    handlers.view(view);
  }
  handlers.broker(broker);
  if (broker === undefined && view === "topics") handlers.topic(topic);
};

/// Shows what the URL names, now and whenever it changes. `broker` and `topic` are called with undefined when it names none.
export const begin = (view, broker, topic) => {
  handlers = { view, broker, topic };
  addEventListener("hashchange", follow);
  follow();
};

export const shown = () => current;

/// Puts the open broker into the URL, or takes it out if `name` is undefined.
export const nameBroker = (name) => {
  if (name !== undefined) history.replaceState(null, "", `#broker=${encodeURIComponent(name)}`);
  else if (location.hash.startsWith("#broker=")) history.replaceState(null, "", behind || location.pathname + location.search);
};

// Following this link would replace the fragment, and so leave the view.
find("skip").addEventListener("click", (event) => {
  event.preventDefault();
  find("main").focus();
});
