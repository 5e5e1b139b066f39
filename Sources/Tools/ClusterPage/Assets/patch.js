// Updates a part of the page in place, so that the focus, the selection and open lists outlast new data.

const patchChildren = (parent, wanted) => {
  const present = [...parent.childNodes];
  for (const node of present.slice(wanted.length)) node.remove();
  wanted.forEach((node, index) => {
    if (!present[index]) parent.append(node);
    else if (present[index].nodeName !== node.nodeName) present[index].replaceWith(node);
    else if (!present[index].isEqualNode(node)) patchNode(present[index], node);
  });
};

const patchNode = (node, wanted) => {
  if (node instanceof Text) return void (node.data = wanted.data);
  // The reader has set `open`.
  for (const name of node.getAttributeNames()) if (name !== "open" && !wanted.hasAttribute(name)) node.removeAttribute(name);
  for (const { name, value } of wanted.attributes) if (node.getAttribute(name) !== value) node.setAttribute(name, value);
  patchChildren(node, [...wanted.childNodes]);
};

/// Makes the children of `parent` equal to `children`. If a link has the focus, the link with the same text keeps it.
export const patch = (parent, children) => {
  const focused = parent.contains(document.activeElement) ? document.activeElement.closest("a") : undefined;
  const text = focused?.textContent;
  patchChildren(parent, children);
  if (!focused || (focused.isConnected && focused.textContent === text)) return;
  const moved = [...parent.querySelectorAll("a")].find((link) => link.textContent === text);
  if (moved) moved.focus({ preventScroll: true });
  else focused.blur();
};
