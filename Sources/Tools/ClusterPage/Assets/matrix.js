// Brokers × nodes. Only the rows that can be seen have elements, so that ten thousand brokers cost what forty cost.

import { hasText, listed, number, short, t } from "./language.js";
import { pager } from "./pager.js";
import { patch } from "./patch.js";
import { roleOf } from "./picture-model.js";
import { decode, go, place } from "./views.js";
import { clock, find, keep, make, mark, say } from "./words.js";

/// All rows have the height of the tallest one that was drawn, because long names wrap.
const shortestRow = 34;
let rowHeight = shortestRow;
const spare = 6;
/// The table scrolls through all rows. Its pages are places in it, which the URL can keep.
const pageSize = 200;
/// The columns between the name and the nodes.
const facts = ["cluster", "role", "address", "topics"];
/// How long a broker that no node lists any more is still shown. The server keeps the row of a lost broker while it is a problem.
const ghostLife = 60_000;

const box = find("matrix");
const heads = find("heads");
const body = find("rows");
const strip = find("strip");
const above = make("tr", { "aria-hidden": "true", class: "space" }, make("td"));
const below = make("tr", { "aria-hidden": "true", class: "space" }, make("td"));

let nodes = [];
let rows = new Map();
/// The number of brokers in the cluster. The server sends rows for a limited number of them.
let total = 0;
/// Whether the table is in the view of brokers, where it is taller, has more columns and can be filtered.
let isFull = false;
let shown = [];
let pool = [];
let active = { row: 0, column: 0 };
let onExplain = () => {};
let isCut = () => false;

/// The age from which a heartbeat is late. The stream leaves it out where it is `Lateness.assumed`.
const lateAfter = ([, , timeout, , , limit]) => limit ?? Math.floor(timeout / 16) * 5;

/// How a cell is told: in a word, a sign, a class for its colour, and what it means at length.
export const reading = (cell, now) => {
  const [kind, heardAt, timeout] = cell;
  const age = heardAt == null ? undefined : Math.max(0, now - heardAt);
  switch (kind) {
    case "heard": {
      const share = age / timeout;
      if (age > lateAfter(cell))
        return { look: share > 0.75 ? "late very" : "late", sign: "▲", text: short(age), word: "late", age, share };
      return { look: `a${share < 0.08 ? 0 : share < 0.17 ? 1 : 2}`, sign: "", text: short(age), word: "heard", age, share };
    }
    case "protected":
      return { look: "protected", sign: "◆", text: short(age), word: "protected", age, share: 1 };
    case "aside": return { look: "aside", sign: "⊘", text: short(age), word: "aside", age, share: 1 };
    case "learned": return { look: "learned", sign: "◇", text: age === undefined ? t("cell.learned") : short(age), word: "learned", age };
    case "missing": return { look: "missing", sign: "✕", text: t("cell.missing"), word: "missing" };
    case "lost": return { look: "missing", sign: "✕", text: t("cell.lost"), word: "lost" };
    case "gone": return { look: "gone", sign: "–", text: t("cell.gone"), word: "gone" };
    case "listed": return { look: "a1", sign: "", text: t("cell.listed"), word: "listed" };
    default: return { look: "unknown", sign: "?", text: "", word: "unknown" };
  }
};

const needsAttention = (row, now) =>
  row.cells.some((cell) => !["heard", "listed", "unknown"].includes(cell[0]) || reading(cell, now).word === "late");

/// Groups with a problem, as cluster and name in JSON.
let troubled = new Set();
const groupKey = ({ cluster, name }) => JSON.stringify([cluster, name]);
const isTroubled = (row) => troubled.has(groupKey(row));

const isLost = (row) => row.cells.some(([kind]) => kind === "lost");

const withStates = ({ id, cells }) => ({ id, states: cells.map(([kind]) => kind) });
const roleIn = (row) => roleOf(withStates(row), isLost(row) ? [...rows.values()].filter(({ name }) => name === row.name).map(withStates) : []);

/// The broker groups that are drained at some node.
let drained = new Set();
/// For each node, the names of the groups that are `drained` there, that producers avoid (`noSends`), and to which `sendsFail`.
let restricted = [];

const obstaclesAt = (node) => (node.obstacles ?? []).filter(({ kind }) => hasText(`obstacle.${kind}`));

/// What is broken comes first, then clusters and names.
const inOrder = (one, other) =>
  one.isBroken !== other.isBroken ? (one.isBroken ? -1 : 1) : one.cluster < other.cluster ? -1 : one.cluster > other.cluster ? 1
    : one.name < other.name ? -1 : one.name > other.name ? 1 : one.id - other.id || one.address.localeCompare(other.address);

// MARK: Data

/// Takes what a round says of brokers.
export const take = (round, findings) => {
  troubled = new Set(findings.filter((one) => one.severity === "critical" && one.cluster !== undefined)
    .map((one) => JSON.stringify([one.cluster, one.subject.replace(/:\d+$/, "")])));
  total = round.brokers;
  if (round.whole) rows = new Map();
  const names = round.nodes.map((node) => node.name);
  if (names.join("\n") !== nodes.map((node) => node.name).join("\n")) makeHeads(names);
  nodes = round.nodes;
  drained = new Set(nodes.flatMap((node) => node.drained ?? []));
  restricted = nodes.map((node) => ({
    drained: new Set(node.drained), sendsFail: new Set(node.sendsFail),
    noSends: new Set(obstaclesAt(node).map(({ broker }) => broker).filter((broker) => !node.sendsFail?.includes(broker))),
  }));
  const sources = new Set(nodes.flatMap((node) => node.otherSources ?? [])
    .map(({ name, id, host, address }) => t("brokers.otherSource", { broker: `${name}:${id}`, host, address })));
  find("sources").hidden = !sources.size;
  say(find("sources"), [...[...sources].slice(0, 3), t("brokers.runDoctor")].join(" "));
  for (const [number, cluster, name, id, address, topics, cells] of round.rows ?? [])
    rows.set(number, { number, cluster, name, id, address, topics, cells });
  for (const [number, column, cell] of round.cells ?? []) if (rows.has(number)) rows.get(number).cells[column] = cell;
  for (const number of round.gone ?? []) {
    const row = rows.get(number);
    // A node that does not respond has not removed the broker, as far as anybody knows.
    if (row) [row.goneAt, row.cells] = [round.t, nodes.map(({ up }) => [up ? "gone" : "unknown"])];
  }
  dropGhosts(round);
  nodes.forEach((node, index) => {
    const head = heads.children[index + 1 + facts.length];
    mark(head, "class", node.up ? "node" : "node down");
  });
  arrange(Boolean(round.rows || round.gone || round.whole || hasFewer));
  hasFewer = false;
};

/// Who has been gone for long, or is back, needs no ghost.
const dropGhosts = (round) => {
  const back = new Set((round.rows ?? []).map(([, cluster, name, id]) => JSON.stringify([cluster, name, id])));
  for (const row of [...rows.values()])
    if (row.goneAt !== undefined && (round.t - row.goneAt > ghostLife || back.has(JSON.stringify([row.cluster, row.name, row.id])))) {
      rows.delete(row.number);
      hasFewer = true;
    }
};
let hasFewer = false;

/// The indices of the nodes at which a row's group is drained, is avoided, and gets sends that fail.
const restrictions = (row) => ({
  drainedAt: [...nodes.keys()].filter((index) => restricted[index].drained.has(row.name)),
  noSendsAt: [...nodes.keys()].filter((index) => restricted[index].noSends.has(row.name)),
  sendsFailAt: [...nodes.keys()].filter((index) => restricted[index].sendsFail.has(row.name)),
});

/// What the table says of each broker, for the picture. `states` has the word of each cell.
export const brokers = () => {
  const now = clock.now();
  return [...rows.values()].map((row) => ({
    cluster: row.cluster, name: row.name, id: row.id, states: row.cells.map((cell) => reading(cell, now).word),
    lateAfter: Math.max(0, ...row.cells.filter(([kind]) => kind === "heard").map(lateAfter)),
    isTroubled: isTroubled(row), ...restrictions(row),
  }));
};

const tally = () => {
  const now = clock.now();
  const counts = { heard: 0, late: 0, protected: 0, aside: 0, learned: 0, missing: 0, unknown: 0, listed: 0, lost: 0, drained: 0 };
  let brokers = 0;
  for (const row of rows.values()) {
    if (row.goneAt !== undefined) continue;
    if (!isLost(row)) brokers += 1;
    if (drained.has(row.name)) counts.drained += 1;
    for (const word of new Set(row.cells.map((cell) => reading(cell, now).word))) counts[word] += 1;
  }
  return { brokers, ...counts };
};

/// Updates the summary above the table.
export const summarize = () => {
  const counts = tally();
  const parts = [["lost", "✕"], ["late", "▲"], ["missing", "✕"], ["aside", "⊘"], ["protected", "◆"], ["learned", "◇"], ["drained", "●"]]
    .filter(([word]) => counts[word]).map(([word, sign]) => `${sign} ${number(counts[word])} ${t(`cell.${word}`)}`);
  const size = `${t("count.brokers", { count: total })} × ${t("count.nodes", { count: nodes.length })}`;
  const state = parts.join(", ") || (counts.brokers && !counts.unknown ? t("brokers.allOnTime") : "");
  say(find("counts"), [size, state, total > counts.brokers && t("list.cut", { shown: counts.brokers })].filter(Boolean).join(" · "));
};

/// The names of the groups in the folded box that was opened in the picture.
let chosenGroups = new Set();
let filters;

/// Shows the short table of the overview, or the full one with the filters of the URL.
export const follow = () => {
  isFull = place.shown === "brokers";
  box.classList.toggle("full", isFull);
  chosenGroups = new Set(place.groups?.split(",").map(decode));
  [find("chosen-field").hidden, find("chosen").checked] = [!chosenGroups.size, true];
  say(find("chosen-text"), t("brokers.chosen", { count: chosenGroups.size }));
  const before = filters;
  filters = JSON.stringify([place.search, place.cluster, place.problems, place.groups]);
  if (filters !== before) box.scrollTop = 0;
  isPageDue = true;
  arrange();
};

/// Whether the table has still to scroll to the page of the URL. It waits for its rows.
let isPageDue = false;

/// The page of the first visible row, or the last page at the end of the table.
const visiblePage = () => {
  const isAtEnd = box.scrollTop > 0 && box.scrollTop + box.clientHeight >= box.scrollHeight - 1;
  return Math.floor((isAtEnd ? shown.length - 1 : (box.scrollTop + 1) / rowHeight) / pageSize) + 1;
};

const drawPager = () => {
  const page = Math.min(Math.max(1, Math.floor(place.page) || 1), Math.ceil(shown.length / pageSize));
  if (isFull && isPageDue && shown.length) {
    isPageDue = false;
    if (visiblePage() !== page) box.scrollTop = (page - 1) * pageSize * rowHeight;
  }
  patch(find("broker-pager"), isFull ? pager({ page, pageSize, count: shown.length }) : []);
};

box.addEventListener("scroll", () => {
  const page = visiblePage();
  if (isFull && !isPageDue && page !== Number(place.page ?? 1)) go({ ...place, page: page > 1 ? page : undefined }, true);
}, { passive: true });

/// The names with ids that have rows for several addresses.
let twins = new Set();

const findTwins = () => {
  const seen = new Set();
  twins = new Set();
  for (const { name, id } of rows.values()) (seen.has(`${name}:${id}`) ? twins : seen).add(`${name}:${id}`);
};

let isSorted = [];

const arrange = (isOther = true) => {
  const now = clock.now();
  let hasTurned = isOther;
  for (const row of rows.values()) {
    const isBroken = row.goneAt === undefined && (isTroubled(row) || drained.has(row.name) || needsAttention(row, now));
    if (row.isBroken !== isBroken) [row.isBroken, hasTurned] = [isBroken, true];
  }
  if (hasTurned) isSorted = [...rows.values()].sort(inOrder);
  if (isOther) {
    offerClusters();
    findTwins();
  }
  const chosen = shown[active.row];
  const [filter, { cluster, problems }] = [(place.search ?? "").trim().toLowerCase(), place];
  shown = !isFull ? isSorted : isSorted.filter((row) =>
    (!filter || `${row.name}:${row.id} ${row.cluster} ${row.address}`.toLowerCase().includes(filter))
    && (!cluster || row.cluster === cluster) && (!problems || row.isBroken) && (!chosenGroups.size || chosenGroups.has(row.name)));
  find("no-match").hidden = shown.length > 0 || !isSorted.length;
  // Who had the focus keeps it, wherever its row has gone.
  const position = shown.indexOf(chosen);
  if (position >= 0) active.row = position;
  draw();
};

const choice = find("cluster-choice");

/// One cluster is no choice. The chosen one stays in the list while it has no broker.
const offerClusters = () => {
  const names = new Set([...rows.values()].map((row) => row.cluster));
  const cluster = place.cluster ?? "";
  find("cluster-field").hidden = names.size < 2 && !cluster;
  box.classList.toggle("clusters", names.size > 1);
  keep(choice, [...new Set(["", cluster, ...names])].sort(), (name) => name, (name) => make("option", { value: name }, name || t("brokers.allClusters")));
  choice.value = cluster;
};

find("chosen").addEventListener("change", () => {
  go({ ...place, groups: undefined });
  find("find").focus();
});

/// What to do when a cell is chosen, and which cells belong to a cut link.
export const begin = (explain, cut) => [onExplain, isCut] = [explain, cut];

// MARK: Drawing

const makeHeads = (names) => {
  heads.replaceChildren(
    ...["broker", ...facts].map((name) => make("th", { scope: "col", class: name }, t(`column.${name}`))),
    ...names.map((name) => make("th", { scope: "col", class: "node" }, name)));
  pool = [];
  body.replaceChildren(above, below);
};

const makeRow = () => {
  const row = make("tr", {}, make("th", { scope: "row" },
    make("div", {}, make("div", { class: "label" }, make("span", { class: "name" }), make("span", { class: "id" })),
      make("span", { class: "tag" }), make("span", { class: "place" }))),
    ...facts.map((name) => make("td", { class: name })));
  nodes.forEach((_, column) => {
    const button = make("button", { type: "button", tabindex: "-1" },
      make("span", { class: "sign", "aria-hidden": "true" }), make("span", { class: "text" }), make("span", { class: "gauge", "aria-hidden": "true" }));
    button.dataset.column = column;
    row.append(make("td", { class: "cell" }, button));
  });
  return row;
};

const setRowHeight = (height) => {
  rowHeight = height;
  box.style.setProperty("--row", `${height}px`);
};

/// Draws the rows that can be seen.
export const draw = () => {
  if (!box.offsetParent) return;
  const room = isFull ? Math.max(shortestRow * 6, innerHeight * 0.62) : shortestRow * 8.5;
  const height = Math.min(shown.length * rowHeight, room) + heads.offsetHeight;
  box.style.height = `${Math.ceil(height) + 3}px`;
  const first = Math.max(0, Math.min(Math.floor(box.scrollTop / rowHeight) - spare, shown.length));
  const count = Math.min(shown.length - first, Math.ceil(height / rowHeight) + 2 * spare);
  while (pool.length < count) {
    const row = makeRow();
    pool.push(row);
    body.insertBefore(row, below);
  }
  while (pool.length > count) pool.pop().remove();
  above.firstChild.style.height = `${first * rowHeight}px`;
  below.firstChild.style.height = `${Math.max(0, shown.length - first - count) * rowHeight}px`;
  mark(box.firstElementChild, "aria-rowcount", shown.length + 1);
  const hadFocus = document.activeElement?.closest?.("#rows") !== null && document.activeElement?.closest?.("#rows") !== undefined;
  active.row = Math.max(0, Math.min(active.row, shown.length - 1));
  active.column = Math.max(0, Math.min(active.column, nodes.length - 1));
  const now = clock.now();
  pool.forEach((element, index) => drawRow(element, first + index, now));
  const tallest = Math.max(...pool.map((element) => element.firstChild.firstChild.offsetHeight + 5));
  if (tallest > rowHeight) {
    // The first visible row stays the same.
    const top = box.scrollTop * tallest / rowHeight;
    setRowHeight(tallest);
    draw();
    box.scrollTop = top;
    return draw();
  }
  if (hadFocus) focusActive(false);
  drawStrip(now);
  drawPager();
};

/// The text of a broker's badge. It names the nodes for which it holds, unless it holds for all that respond.
const badge = (key, indices) => {
  const names = indices.map((index) => nodes[index].name);
  if (!names.length) return "";
  return names.length === nodes.filter((node) => node.up).length ? t(key) : t(`${key}At`, { nodes: listed(names) });
};

const drawRow = (element, index, now) => {
  const row = shown[index];
  mark(element, "aria-rowindex", index + 2);
  const [head, clusterName, role, address, topics] = element.children;
  const [label, tag, whereabouts] = head.firstChild.children;
  const [name, id] = label.children;
  const { drainedAt, noSendsAt, sendsFailAt } = restrictions(row);
  const reasons = nodes.flatMap((node) => obstaclesAt(node).filter(({ broker }) => broker === row.name)
    .map(({ broker, kind }) => `${node.name}: ${t(`obstacle.${kind}`, { broker })}`)).join("\n");
  say(tag, badge("cell.sendsFail", sendsFailAt) || badge("cell.drained", drainedAt) || badge("cell.noSends", noSendsAt));
  mark(tag, "title", reasons);
  say(name, row.name);
  say(id, `:${row.id}`);
  // A narrow screen has no columns for these.
  say(whereabouts, [box.classList.contains("clusters") && row.cluster, twins.has(`${row.name}:${row.id}`) && row.address].filter(Boolean).join(" "));
  mark(element, "class", row.cells.some(([kind]) => kind === "gone") || isLost(row) ? "ghost" : isTroubled(row) ? "troubled" : false);
  mark(head, "title", `${row.name}:${row.id} ${row.address}`);
  say(clusterName, row.cluster);
  say(role, t(`role.${roleIn(row)}`));
  say(topics, row.topics == null ? "" : number(row.topics));
  say(address, row.address);
  row.cells.forEach((cell, column) => {
    const button = element.children[column + 1 + facts.length]?.firstElementChild;
    if (!button) return;
    const told = reading(cell, now);
    const cut = isCut(`${row.name}:${row.id}`, nodes[column].name);
    mark(button, "class", told.look + (cut ? " cut" : ""));
    say(button.children[0], cut ? `✂${told.sign}` : told.sign);
    say(button.children[1], told.text);
    button.children[2].style.width = told.share === undefined ? "0" : `${Math.min(100, told.share * 100).toFixed(1)}%`;
    const state = t("cell.label", { broker: `${row.name}:${row.id}`, node: nodes[column].name, state: t(`cell.${told.word}`) });
    const age = told.age !== undefined && t("cell.age", { time: short(told.age) });
    mark(button, "aria-label", [state, age, cut && t("legend.cut")].filter(Boolean).join(", "));
    const isActive = index === active.row && column === active.column;
    mark(button, "tabindex", isActive ? "0" : "-1");
    button.dataset.row = index;
  });
};

/// One small mark for each cell of the whole table: a thousand brokers at one glance.
const drawStrip = (now) => {
  const isWanted = shown.length > 24;
  strip.hidden = !isWanted;
  if (!isWanted) return;
  const scale = devicePixelRatio || 1;
  const width = Math.max(1, Math.floor(strip.clientWidth * scale));
  const lane = Math.max(4, Math.floor(12 * scale));
  if (strip.width !== width || strip.height !== lane * nodes.length) [strip.width, strip.height] = [width, lane * nodes.length];
  const pen = strip.getContext("2d");
  pen.clearRect(0, 0, strip.width, strip.height);
  const look = getComputedStyle(document.documentElement);
  const colours = new Map();
  const colour = (name) => {
    if (!colours.has(name)) colours.set(name, look.getPropertyValue(`--${name}`).trim());
    return colours.get(name);
  };
  const step = width / shown.length;
  const weight = (told) => ["lost", "missing", "aside", "late", "protected", "learned", "unknown"].indexOf(told.word);
  for (let lane_ = 0; lane_ < nodes.length; lane_ += 1) {
    // With more brokers than pixels, the gravest of those that share one is drawn.
    let column = -1, told;
    const paint = () => {
      if (!told) return;
      const isBad = weight(told) >= 0;
      pen.fillStyle = colour(told.look.split(" ")[0]);
      const x = Math.floor(column), end = Math.max(x + 1, Math.floor(column + Math.max(1, step)) - (step > 4 * scale ? 1 : 0));
      pen.fillRect(x, lane_ * lane + (isBad ? 0 : Math.floor(lane * 0.3)), end - x, isBad ? lane - 1 : Math.floor(lane * 0.5));
    };
    shown.forEach((row, index) => {
      const next = reading(row.cells[lane_] ?? ["unknown"], now);
      const left = index * step;
      if (told && Math.floor(left) === Math.floor(column)) {
        const [was, is] = [weight(told), weight(next)];
        if (is >= 0 && (was < 0 || is < was)) told = next;
        return;
      }
      paint();
      [column, told] = [left, next];
    });
    paint();
  }
  mark(strip, "aria-label", t("brokers.strip", { count: shown.length }));
};

strip.addEventListener("click", (event) => {
  const index = Math.floor(event.offsetX / strip.clientWidth * shown.length);
  const lane = Math.floor(event.offsetY / strip.clientHeight * nodes.length);
  active = { row: index, column: Math.max(0, Math.min(lane, nodes.length - 1)) };
  box.scrollTop = index * rowHeight - box.clientHeight / 2;
  draw();
  focusActive(true);
});

// MARK: Keyboard and pointer

const focusActive = (mayScroll) => {
  if (mayScroll) {
    const top = active.row * rowHeight;
    const room = box.clientHeight - heads.offsetHeight;
    if (top < box.scrollTop) box.scrollTop = top;
    else if (top + rowHeight > box.scrollTop + room) box.scrollTop = top + rowHeight - room;
    draw();
  }
  const button = body.querySelector(`button[data-row="${active.row}"][data-column="${active.column}"]`);
  // Scrolled away, the focus waits at the box: the next arrow key brings it back.
  (button ?? box).focus({ preventScroll: true });
  if (!mayScroll) return;
  // The column of names stays in its place, and would cover the cell.
  box.style.scrollPaddingLeft = `${heads.firstChild.offsetWidth}px`;
  button?.scrollIntoView({ block: "nearest", inline: "nearest" });
};

const chosen = () => shown[active.row] && onExplain(shown[active.row], nodes[active.column]?.name);

box.addEventListener("keydown", (event) => {
  const page = Math.max(1, Math.floor((box.clientHeight - heads.offsetHeight) / rowHeight) - 1);
  const moves = {
    ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1], PageUp: [-page, 0], PageDown: [page, 0],
    Home: event.ctrlKey ? [-shown.length, -nodes.length] : [0, -nodes.length],
    End: event.ctrlKey ? [shown.length, nodes.length] : [0, nodes.length],
  };
  const move = moves[event.key];
  if (!move || !shown.length) return;
  event.preventDefault();
  active = {
    row: Math.max(0, Math.min(shown.length - 1, active.row + move[0])),
    column: Math.max(0, Math.min(nodes.length - 1, active.column + move[1])),
  };
  focusActive(true);
});

body.addEventListener("click", (event) => {
  // A click on a broker's name counts as one on its first cell.
  const button = event.target.closest("button") ?? event.target.closest("th")?.parentElement.querySelector("button");
  if (!button) return;
  active = { row: Number(button.dataset.row), column: Number(button.dataset.column) };
  draw();
  focusActive(false);
  chosen();
});

let isDue = false;
const drawSoon = () => {
  if (isDue) return;
  isDue = true;
  requestAnimationFrame(() => {
    isDue = false;
    draw();
  });
};
box.addEventListener("scroll", drawSoon, { passive: true });
let windowWidth = innerWidth;
addEventListener("resize", () => {
  if (windowWidth !== innerWidth) setRowHeight(shortestRow);
  windowWidth = innerWidth;
  drawSoon();
});
