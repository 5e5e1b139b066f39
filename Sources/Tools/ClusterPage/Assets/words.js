// What every part of the page needs: text, elements, lists that keep their elements, and the watch's clock.

/// Names come from brokers: what would turn the writing direction or hide letters is shown as U+FFFD. Text becomes a text
/// node always, markup never.
export const plain = (text) =>
  String(text).replace(/[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]/g, "\ufffd");

export const find = (id) => document.getElementById(id);

/// A new element; children that are no elements become text.
export const make = (tag, attributes = {}, ...children) => {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes))
    if (value !== undefined && value !== false) element.setAttribute(name, value === true ? "" : plain(value));
  element.append(...children.map((child) => child instanceof Node ? child : plain(child)));
  return element;
};

/// Changes the text only if it is another one, so that nothing flickers and nothing is announced twice.
export const say = (element, text) => {
  const words = plain(text);
  if (element.textContent !== words) element.textContent = words;
};

export const mark = (element, name, value) => {
  if (value === undefined || value === false) element.removeAttribute(name);
  else if (element.getAttribute(name) !== plain(value)) element.setAttribute(name, plain(value));
};

/// Makes the children of `parent` stand for `items`, in their order; who stays keeps its element, and the focus in it.
export const keep = (parent, items, keyOf, create, update) => {
  const old = new Map([...parent.children].map((child) => [child.itemKey, child]));
  const keys = items.map((item) => keyOf(item));
  // Removing comes first. Otherwise the children behind a removed one would be moved, and lose the focus.
  const wanted = new Set(keys);
  for (const [key, child] of old) if (!wanted.has(key)) child.remove();
  let place = parent.firstElementChild;
  for (const [index, item] of items.entries()) {
    const key = keys[index];
    let child = old.get(key);
    if (child) old.delete(key);
    else {
      child = create(item);
      child.itemKey = key;
    }
    update?.(child, item);
    if (child === place) place = place.nextElementSibling;
    else parent.insertBefore(child, place);
  }
};

/// A table with a header row. `columns` are titles, or `[title, class]`; a row is a list of cells, of which the first is its header.
/// Each cell carries its column's title, which a narrow screen shows beside it.
export const table = (columns, rows) => {
  const heads = columns.map((column) => Array.isArray(column) ? column : [column]);
  const cell = (content, index) => make(index ? "td" : "th",
    { scope: index ? false : "row", class: heads[index][1], "data-title": heads[index][0] }, make("div", {}, ...[content].flat()));
  return make("table", { class: "plain" },
    make("thead", {}, make("tr", {}, ...heads.map(([title, look]) => make("th", { scope: "col", class: look }, title)))),
    make("tbody", {}, ...rows.map((row) => make("tr", {}, ...row.map(cell)))));
};

/// The watch's own time in milliseconds. It stands while the watch is lost: then nobody knows.
export const clock = {
  base: 0, heard: 0, wall: 0, stopped: undefined,
  set(time, wall) { [this.base, this.heard, this.wall, this.stopped] = [time, performance.now(), wall, undefined]; },
  stop() { this.stopped ??= this.now(); },
  now() { return this.stopped ?? this.base + (this.heard ? performance.now() - this.heard : 0); },
  /// The watch's time of a wall clock's.
  at(wall) { return this.base + wall - this.wall; },
};
