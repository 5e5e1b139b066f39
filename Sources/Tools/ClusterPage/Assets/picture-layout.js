// Where the picture's parts are, in pixels: broker groups on the left, nodes beside them, and the demo's consumers on the right.
//
// Columns grow downwards, so one layout serves a phone and a large cluster. No size or position depends on a state.

/// The room for the columns' titles, and for a box's border and focus ring.
const top = 32;
const margin = 4;
/// How much further than the margin a sign reaches out from its line.
const signOverhang = 6;
const boxHeight = 84;
const member = { width: 336, height: 66 };

/// Gives each folded box a row. A box keeps the row that it or its groups had `before`, so a row can stay empty.
export const assignRows = (boxes, before) => {
  const rows = [];
  const rowOfGroup = new Map(before.flatMap((box, row) => box.groups.map(({ key }) => [key, row])));
  const formerRows = (box) => box.groups.map(({ key }) => rowOfGroup.get(key));
  const seat = (candidates, rowsOf) => {
    for (const box of candidates.filter((one) => !rows.includes(one))) {
      const row = rowsOf(box).find((one) => one >= 0 && !rows[one]);
      if (row !== undefined) rows[row] = box;
    }
  };
  seat(boxes, (box) => [before.findIndex((old) => old?.key === box.key)]);
  seat([...boxes].sort((one, other) => other.groups.length - one.groups.length), formerRows);
  seat(boxes, () => [...boxes.keys()]);
  return rows;
};

const middle = ({ y, height }) => y + height / 2;

/// The point at `share` (0 to 1) of a cubic Bézier curve, which is given by its four points.
const pointOn = (curve, share) => {
  const weights = [(1 - share) ** 3, 3 * (1 - share) ** 2 * share, 3 * (1 - share) * share ** 2, share ** 3];
  return [0, 1].map((axis) => curve.reduce((sum, point, index) => sum + weights[index] * point[axis], 0));
};

/// A curve from the right side of one rectangle to the left side of another, `shift` pixels below their middles.
export const across = (from, to, shift = 0) => {
  const [left, right, start, end] = [from.x + from.width, to.x, middle(from) + shift, middle(to) + shift];
  const bend = (right - left) * 0.35;
  return [[left, start], [left + bend, start], [right - bend, end], [right, end]];
};

/// A line that leaves a rectangle towards the column of `to`, and ends before the box's other lines can cross it.
export const stub = (from, to, shift) =>
  [0, 1, 2, 3].map((step) => [from.x + from.width + Math.min(24, (to.x - from.x - from.width) / 4) * step / 3, middle(from) + shift]);

/// Neighbours are joined by a straight line, and other nodes by an arc on their right that reaches at most `room` pixels out.
const between = (nodes, from, to, room) => {
  const [upper, lower] = [nodes[from], nodes[to]];
  const bottom = upper.y + upper.height;
  if (to === from + 1) return [0, 1, 2, 3].map((step) => [upper.x + upper.width / 2, bottom + (lower.y - bottom) * step / 3]);
  const [x, start, end] = [upper.x + upper.width, middle(upper) + upper.height / 4, middle(lower) - lower.height / 4];
  const reach = x + 4 / 3 * room * (to - from) / (nodes.length - 1);
  return [[x, start], [reach, start], [reach, end], [x, end]];
};

/// Returns a function that finds a place on a curve for a mark of this width. It returns undefined if other marks leave no room.
export const markPlacer = () => {
  const taken = [];
  return (curve, width, shares = [0.5, 0.62, 0.38, 0.74, 0.26]) => {
    const isFree = ([x, y]) => taken.every((mark) => Math.abs(mark.x - x) > (mark.width + width) / 2 || Math.abs(mark.y - y) > 20);
    const point = shares.map((share) => pointOn(curve, share)).find(isFree);
    if (point) taken.push({ x: point[0], y: point[1], width });
    return point;
  };
};

const column = (count, x, y, width, height, pitch) => Array.from({ length: count }, (_, row) => ({ x, y: y + row * pitch, width, height }));

/// The rectangles for `available` pixels of width. The consumers have one more than `memberCount`, for their summary.
export const layout = (available, { nodeCount, rowCount, memberCount, isFolded }) => {
  const hasMembersBeside = memberCount > 0 && available >= 900;
  const width = Math.min(available, hasMembersBeside ? 1200 : 1040);
  const room = width - 2 * margin - (hasMembersBeside ? member.width + 36 : 0);
  const [isNarrow, hasFewNodes] = [room < 500, nodeCount <= 4];
  const [boxWidth, nodeWidth, arcs] = (isNarrow ? [0.43, 0.29, 0.08] : [0.29, 0.24, hasFewNodes ? 0.09 : 0.13]).map((share) => Math.round(share * room));
  const [nodeHeight, nodePitch] = hasFewNodes ? [member.height, 132] : [46, 74];
  const nodeTop = top + (boxHeight - member.height) / 2;
  const nodes = column(nodeCount, margin + room - arcs - nodeWidth, nodeTop, nodeWidth, nodeHeight, nodePitch);

  // A few groups are spread beside the nodes. Folded boxes come and go, so their rows must not depend on their number.
  const span = (nodeCount - 1) * nodePitch + nodeHeight;
  const boxPitch = Math.max(boxHeight + 10, isFolded ? 0 : span / Math.max(1, rowCount));
  const boxTop = Math.max(top, isFolded ? 0 : nodeTop + (span - (rowCount - 1) * boxPitch - boxHeight) / 2);
  const boxes = column(Math.max(1, rowCount), margin, Math.round(boxTop), boxWidth, boxHeight, Math.round(boxPitch));

  const bottom = (rectangles) => Math.max(...rectangles.map(({ y, height }) => y + height));
  const memberRows = memberCount && memberCount + 1;
  const members = hasMembersBeside
    ? column(memberRows, width - margin - member.width, nodeTop, member.width, member.height, (span - member.height) / memberCount)
    : column(memberRows, margin, bottom([...nodes, ...boxes]) + top + 16, width - 2 * margin, member.height, member.height + 8);
  return {
    width, height: bottom([...nodes, ...boxes, ...members]) + margin, members, isNarrow, hasMembersBeside,
    nodes: nodes.map((place) => ({ ...place, isNarrow })), boxes: boxes.map((place) => ({ ...place, isNarrow })),
    hasRoomForLabels: hasFewNodes && !isNarrow, gossip: (from, to) => between(nodes, from, to, arcs - signOverhang),
  };
};
