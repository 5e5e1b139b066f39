// What the picture shows: boxes of broker groups, their links to the nodes, and the gossip links between the nodes.
//
// The states are those of the broker table. This file only arranges them, and has no texts and no coordinates.

/// Up to this many groups have a box each. More are folded.
const foldAbove = 6;
/// The most boxes that are drawn, which is about one screen. The last one then stands for all other groups.
const boxLimit = 10;
/// The most gossip links that stand out for one broker at one node. More would hide each other.
const coverLimit = 2;

/// The line for each state of a broker at a node, the worst state first.
const lines = {
  lost: "broken", aside: "broken", missing: "broken", protected: "broken", learned: "broken", late: "late",
  unknown: "unknown", listed: "up", heard: "up",
};
const faults = Object.keys(lines).filter((state) => ["broken", "late"].includes(lines[state]));
const worstLineFirst = ["cut", "broken", "late", "unknown", "up"];
const worstNoteFirst = ["lost", "aside", "missing", "sendsFail", "problem", "protected", "learned", "late", "drained", "noSends", "gone"];

const collect = (items, keyOf) => {
  const lists = new Map();
  for (const item of items) {
    const key = JSON.stringify(keyOf(item));
    if (!lists.has(key)) lists.set(key, []);
    lists.get(key).push(item);
  }
  return [...lists];
};

const indicesWhere = (items, holds) => [...items.keys()].filter((index) => holds(items[index], index));

const { compare } = new Intl.Collator("en", { numeric: true });

/// Nothing is known about the link to a node that has just started, until the broker's first heartbeat there is due.
const lineAt = (node, state, { lateAfter }) =>
  ["missing", "learned"].includes(state) && (node.state === "warming" || node.uptime < lateAfter) ? "unknown" : lines[state];

/// The worst line of these replicas to each node. If it has failed alike at all nodes that respond, one link without a node stands
/// for all, so that a dead broker does not hide the other links.
const linesOf = (replicas, nodes, isCut) => {
  if (!replicas.length) return [];
  const links = nodes.map(({ name }, node) => {
    const found = replicas.map((one) => isCut(`${one.name}:${one.id}`, name) ? "cut" : lineAt(nodes[node], one.states[node], one));
    return { node, line: worstLineFirst.find((line) => found.includes(line)) };
  });
  const known = links.filter(({ node }) => nodes[node].up);
  const common = ["cut", "broken", "late"].find((line) => known.length > 1 && known.every((link) => link.line === line));
  return common ? [{ line: common }] : links;
};

/// The master's links, and those of the other brokers where they differ.
const linksOf = (replicas, nodes, isCut) => {
  const [master, slaves] = [true, false].map((isMaster) => linesOf(replicas.filter(({ role }) => (role === "master") === isMaster), nodes, isCut));
  const others = slaves.filter(({ node, line }) => !master.some((link) => link.node === node && link.line === line));
  return [...master, ...others.map((link) => ({ ...link, isSecond: master.length > 0 }))];
};

/// What is unusual about a group, the worst first. `at` lists the nodes, and `role` is set if only that role is affected.
const notesOf = (replicas, nodes) => {
  if (!replicas.length) return [{ state: "gone" }];
  const notes = faults.map((state) => {
    const affected = replicas.filter(({ states }) => states.includes(state));
    const roles = new Set(affected.map(({ role }) => role));
    const role = affected.length < replicas.length && roles.size === 1 ? [...roles][0] : undefined;
    return { state, role, at: indicesWhere(nodes, (_, node) => affected.some(({ states }) => states[node] === state)) };
  }).filter(({ at }) => at.length);
  const { isTroubled, drainedAt, noSendsAt, sendsFailAt } = replicas[0];
  if (sendsFailAt.length) notes.push({ state: "sendsFail", at: sendsFailAt });
  if (isTroubled && !notes.length) notes.push({ state: "problem" });
  if (drainedAt.length) notes.push({ state: "drained", at: drainedAt });
  else if (noSendsAt.length) notes.push({ state: "noSends", at: noSendsAt });
  return notes;
};

/// A lost master is a former one if an election has given its id to another of the group's brokers, which are `all`.
export const roleOf = ({ id, states }, all) =>
  id !== 0 ? "slave"
    : states.includes("lost") && all.some((other) => other.id === 0 && !other.states.some((state) => ["lost", "gone"].includes(state))) ? "former" : "master";

const groupsOf = (brokers, nodes, isCut) => collect(brokers, ({ cluster, name }) => [cluster, name]).map(([key, all]) => {
  const replicas = all.filter(({ states }) => !states.includes("gone")).map((one) => ({ ...one, role: roleOf(one, all) }))
    .sort((one, other) => one.id - other.id);
  const chosen = replicas.find(({ states }) => states.some((state) => faults.includes(state))) ?? replicas[0] ?? all[0];
  const { cluster, name, id } = chosen;
  const [links, notes] = [linksOf(replicas, nodes, isCut), notesOf(replicas, nodes)];
  const isOnTime = !notes.length && links.every(({ line }) => line !== "cut") && replicas.every(({ states }) => states.includes("heard"));
  return { key, cluster, name, replicas, broker: `${name}:${id}`, links, notes, isOnTime };
}).sort((one, other) => compare(one.cluster, other.cluster) || compare(one.name, other.name));

const boxOf = (key, groups) => ({ key, groups, cluster: groups[0].cluster, links: groups[0].links, notes: groups[0].notes });

/// One box for the groups of a cluster that would be drawn alike. If there are too many boxes, the worst remain.
const fold = (groups) => {
  const rank = ({ notes }) => notes.length ? worstNoteFirst.indexOf(notes[0].state) : worstNoteFirst.length;
  const boxes = collect(groups, ({ cluster, links, notes }) => [cluster, links, notes]).map(([key, alike]) => boxOf(key, alike))
    .sort((one, other) => rank(one) - rank(other));
  if (boxes.length <= boxLimit) return boxes;
  const rest = boxes.splice(boxLimit - 1).flatMap((box) => box.groups);
  return [...boxes, { key: "rest", isRest: true, groups: rest, links: [], notes: [] }];
};

/// One link for each pair of nodes of which at least one reports the other as a peer.
const gossipOf = (nodes, isCut) => nodes.flatMap((second, to) => nodes.slice(0, to).flatMap((first, from) => {
  const reports = [[first, second], [second, first]].flatMap(([node, peer]) => node.peers?.find(({ name }) => name === peer.name) ?? []);
  if (!reports.length) return [];
  // If a node does not respond, a missing connection says nothing about the network.
  const line = isCut(first.name, second.name) ? "cut" : reports.every(({ up }) => up) ? "up" : first.up && second.up ? "broken" : "unknown";
  return [{ from, to, line, covers: [] }];
}));

/// Marks the gossip links between a node that keeps a broker and its nearest connected peers that receive the heartbeats.
const addCovers = (gossip, brokers) => {
  const working = gossip.filter(({ line }) => line === "up").sort((one, other) => (one.to - one.from) - (other.to - other.from));
  for (const { name, id, states } of brokers)
    for (const node of indicesWhere(states, (state) => state === "protected" || state === "learned")) {
      const links = working.filter(({ from, to }) => (from === node && states[to] === "heard") || (to === node && states[from] === "heard"));
      for (const link of links.slice(0, coverLimit)) link.covers.push({ node, broker: id === 0 ? name : `${name}:${id}` });
    }
};

/// `nodes` are those of a round, and `rows` those of `matrix.brokers`. Links name a node by its index.
export const model = (nodes, rows, isCut) => {
  // While no node responds, the brokers leave the table, but nobody has removed them.
  const isKnown = nodes.some(({ up }) => up);
  const brokers = rows.map((row) => ({ ...row, states: isKnown ? row.states : nodes.map(() => "unknown") }));
  const groups = groupsOf(brokers, nodes, isCut);
  const isFolded = groups.length > foldAbove;
  const gossip = gossipOf(nodes, isCut);
  addCovers(gossip, brokers);
  return {
    nodes, gossip, isFolded, boxes: isFolded ? fold(groups) : groups.map((group) => boxOf(group.key, [group])),
    groupNames: groups.map(({ name }) => name),
    hasClusters: groups.some(({ cluster }) => cluster !== groups[0].cluster),
  };
};
