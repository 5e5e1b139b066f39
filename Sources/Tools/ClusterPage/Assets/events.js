// The view of events: the nodes' history with one line for each cause, newest first.

import { language, t, timeOfDay } from "./language.js";
import * as live from "./live.js";
import { makeMembers, showMembers } from "./members.js";
import { summary, warnings } from "./requests.js";
import { event } from "./sentences.js";
import { place } from "./views.js";
import { find, keep, make, mark, say } from "./words.js";

const makeLine = ({ wallMillis }) => {
  const time = new Date(wallMillis);
  const isToday = time.toDateString() === new Date().toDateString();
  const day = isToday ? "" : `${time.toLocaleDateString(language, { month: "short", day: "numeric" })} `;
  return make("li", {}, make("time", { datetime: time.toISOString() }, day + timeOfDay(time)),
    make("div", {}, make("p", { class: "what" }), makeMembers(),
      make("details", {}, make("summary", {}, t("events.logLine")), make("p", { class: "hint", lang: "en" }))));
};

const showLine = (element, line) => {
  const [headline, members, log] = element.lastChild.children;
  mark(element, "class", { began: "bad", ended: "good" }[line.phase]);
  say(headline, line.headline);
  mark(headline, "lang", line.lang);
  log.hidden = !line.logLine;
  say(log.lastChild, line.logLine ?? "");
  showMembers(members, line);
};

const show = (loaded) => {
  const wanted = (place.search ?? "").trim().toLowerCase();
  const lines = loaded.events.map((line) => ({ ...line, english: line.headline, ...event(line) }))
    .filter((line) => [line.headline, line.english, ...line.members].some((text) => text.toLowerCase().includes(wanted)));
  const seen = new Map();
  const keyOf = ({ wallMillis, kind }) => {
    const key = `${wallMillis} ${kind}`;
    seen.set(key, (seen.get(key) ?? 0) + 1);
    return `${key} ${seen.get(key)}`;
  };
  keep(find("event-list"), lines.reverse(), keyOf, makeLine, showLine);
  find("event-notes").replaceChildren(...warnings(loaded.notes));
  return summary(t("count.events", { count: lines.length }), loaded.isCut && t("events.cut", { shown: loaded.events.length }));
};

live.add({
  status: find("event-count"),
  content: [find("event-notes"), find("event-list")],
  requests: () => place.shown === "events" ? [["events", { seconds: find("event-span").value }]] : undefined,
  show,
});

const zone = Intl.DateTimeFormat("en", { timeZoneName: "longOffset" });
const offset = zone.formatToParts().find((part) => part.type === "timeZoneName").value;
say(find("zone"), t("events.zone", { zone: `${zone.resolvedOptions().timeZone}, ${offset}` }));
