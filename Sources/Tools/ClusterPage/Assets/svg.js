// SVG from plain descriptions. Elements are updated in place, so that they keep the focus and their tooltips.

import { keep, mark, plain, say } from "./words.js";

/// Describes an element. `content` is its text, or a list of descriptions in which false ones are skipped.
/// Two attributes are special: `key` identifies the element among its siblings, and `on` holds event handlers such as `onclick`.
export const shape = (tag, { key, on, ...attributes } = {}, content = []) => ({ tag, key, on, attributes, content });

/// Makes the children of an SVG element match the descriptions.
export const render = (parent, shapes) => keep(parent, [...shapes.filter(Boolean).entries()], ([index, { tag, key }]) => `${tag} ${key ?? index}`,
  ([, { tag }]) => document.createElementNS("http://www.w3.org/2000/svg", tag),
  (element, [, { on, attributes, content }]) => {
    for (const name of new Set([...element.getAttributeNames(), ...Object.keys(attributes)])) mark(element, name, attributes[name]);
    Object.assign(element, on);
    if (Array.isArray(content)) render(element, content);
    else say(element, content);
  });

const ruler = document.createElement("canvas").getContext("2d");

export const widthOf = (words, { size, weight }) => {
  ruler.font = `${weight} ${size}px ${getComputedStyle(document.body).fontFamily}`;
  return ruler.measureText(words).width;
};

/// Shortens a text in its middle, because host names differ at their start and broker names at their end.
const fit = (words, room, font) => {
  const width = widthOf(words, font);
  if (width <= room) return words;
  const letters = [...words];
  for (let count = Math.floor(letters.length * room / width); count > 1; count -= 1) {
    const short = `${letters.slice(0, Math.ceil(count / 2)).join("")}…${letters.slice(-Math.floor(count / 2)).join("")}`;
    if (widthOf(short, font) <= room) return short;
  }
  return "…";
};

/// One line of text whose middle is at the height `y`. It is shortened to `room` pixels.
export const text = (words, { x, y, room = Infinity, size = 12, weight = 400, anchor, look }) => shape("text",
  { x, y: Math.round(y + size * 0.36), class: look, "font-size": size, "font-weight": weight, "text-anchor": anchor },
  fit(plain(words), room, { size, weight }));

/// A cubic Bézier curve through its four points.
export const path = ([start, ...rest], attributes) => shape("path", { d: `M${start} C${rest.join(" ")}`, ...attributes });
