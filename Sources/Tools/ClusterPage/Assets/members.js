// The expandable list behind a line that stands for several brokers or topics.

import { t } from "./language.js";
import { keep, make, say } from "./words.js";

export const makeMembers = () => make("details", {}, make("summary"), make("ul", { class: "inline" }), make("p", { class: "hint" }));

/// Updates a list made by `makeMembers`, which stays open or closed. It is hidden if the line's subject says it all.
export const showMembers = (element, { members = [], count = 0, subject }) => {
  const [title, list, rest] = element.children;
  element.hidden = count === 0 || (count === 1 && members[0] === subject);
  if (element.hidden) return;
  say(title, t("list.members", { count }));
  keep(list, [...new Set(members)], (name) => name, (name) => make("li", {}, name));
  say(rest, count > members.length ? t("list.more", { count: count - members.length }) : "");
};
