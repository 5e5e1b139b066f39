// The links between the pages of a long list. The URL has the page's number.

import { t } from "./language.js";
import { hrefOf } from "./views.js";
import { make } from "./words.js";

/// Zero or one row of links. `page` counts from 1.
export const pager = ({ page, pageSize, count }) => {
  const last = Math.ceil(count / pageSize);
  if (last < 2) return [];
  const link = (name, target) => target === page || target < 1 || target > last ? make("span", { class: "hint" }, t(`pager.${name}`))
    : make("a", { href: hrefOf("page", target > 1 ? target : undefined), rel: name }, t(`pager.${name}`));
  const place = t("pager.place", { from: (page - 1) * pageSize + 1, to: Math.min(count, page * pageSize), count });
  return [make("p", { class: "inline pager", role: "navigation", "aria-label": t("pager.label") },
    link("first", 1), link("prev", page - 1), make("span", {}, place), link("next", page + 1), link("last", last))];
};
