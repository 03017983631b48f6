// Builds elements and patches the DOM. Only differences are applied, which preserves focus, selection and screen
// reader state.

const SVG = "http://www.w3.org/2000/svg";
const DRAWN = new Set(["svg", "path", "g", "text", "tspan", "circle", "rect", "line", "polyline", "title"]);

/**
 * An element: h("td", { class: "lag" }, "12 kB"). Children that are null or false are left out. A link inside a
 * drawing is "svg:a".
 */
export function h(tag, attributes, ...children) {
  const drawn = DRAWN.has(tag) || tag.startsWith("svg:");
  const element = drawn ? document.createElementNS(SVG, tag.replace("svg:", "")) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (value === true) element.setAttribute(name, "");
    else if (value !== null && value !== undefined && value !== false) element.setAttribute(name, value);
  }
  element.append(...children.flat(2).filter((child) => child !== null && child !== undefined && child !== false));
  return element;
}

/** Makes the children of an element look like these. */
export function show(element, ...children) {
  const wanted = document.createDocumentFragment();
  wanted.append(...children.flat(2).filter(Boolean));
  keepingFocus(() => align(element, wanted));
}

/** Restores the focus, which an element loses when it is moved. */
function keepingFocus(move) {
  const focused = document.activeElement;
  move();
  if (focused !== document.activeElement && focused?.isConnected) focused.focus({ preventScroll: true });
}

const shown = new WeakMap();

/**
 * As {@link show}, for long lists: an item is described again only when its signature changed.
 *
 * @param key names an item among the others
 * @param signature everything that the description depends on: compared by ===, of an array each part
 */
export function showList(element, items, key, signature, describe) {
  keepingFocus(() => list(element, items, key, signature, describe));
}

function list(element, items, key, signature, describe) {
  const before = shown.get(element) ?? new Map();
  const now = new Map();
  for (const item of items) {
    const name = key(item);
    const sign = signature(item);
    let entry = before.get(name);
    if (!entry) entry = { sign, node: describe(item) };
    else if (!sameSign(entry.sign, sign)) {
      update(entry.node, describe(item));
      entry.sign = sign;
    }
    now.set(name, entry);
  }
  arrange(element, [...now.values()].map(({ node }) => node));
  shown.set(element, now);
}

/** Lookahead limit: up to this many misplaced nodes are moved instead of all their successors. */
const IN_THE_WAY = 16;

/** Makes these the children of an element, in this order. Each that is moved is styled and laid out anew. */
function arrange(element, nodes) {
  const wanted = new Set(nodes);
  for (const child of [...element.childNodes]) if (!wanted.has(child)) child.remove();
  let here = element.firstChild;
  for (const node of nodes) {
    let ahead = here;
    for (let passed = 0; ahead && ahead !== node && passed < IN_THE_WAY; passed++) ahead = ahead.nextSibling;
    if (ahead === node) here = node.nextSibling;
    else element.insertBefore(node, here);
  }
}

const sameSign = (a, b) => a === b || (Array.isArray(a) && Array.isArray(b) && a.every((part, at) => part === b[at]));

function align(parent, wanted) {
  // Siblings can share a key, as two findings of one check do. They are matched in order.
  const keyed = new Map();
  for (const child of parent.children) {
    const key = keyOf(child);
    if (key) keyed.set(key, [...(keyed.get(key) ?? []), child]);
  }
  let here = parent.firstChild;
  for (const next of [...wanted.childNodes]) {
    const key = keyOf(next);
    const same = key ? keyed.get(key)?.shift() : alike(here, next) ? here : null;
    if (!same) {
      parent.insertBefore(next, here);
      continue;
    }
    if (same !== here) parent.insertBefore(same, here);
    else here = here.nextSibling;
    update(same, next);
  }
  while (here) {
    const gone = here;
    here = here.nextSibling;
    gone.remove();
  }
}

const alike = (a, b) => a && a.nodeType === b.nodeType && a.nodeName === b.nodeName && !keyOf(a);

/** A control holds the user's input, so it must never be reused for another one. */
function keyOf(node) {
  const key = node.dataset?.key;
  if (key) return key;
  switch (node.nodeName) {
    case "OPTION":
      return `option ${node.value}`;
    case "INPUT":
    case "SELECT":
    case "TEXTAREA":
      return node.name && `${node.type} ${node.name} ${node.type === "checkbox" || node.type === "radio" ? node.value : ""}`;
    case "DIV": {
      const control = node.classList.contains("field") && node.querySelector("[name]");
      return control && `field ${control.getAttribute("name")}`;
    }
    default:
      return null;
  }
}

function update(have, want) {
  if (have.nodeType === Node.TEXT_NODE) {
    if (have.data !== want.data) have.data = want.data;
    return;
  }
  for (const { name, value } of want.attributes) {
    if (have.getAttribute(name) !== value) have.setAttribute(name, value);
  }
  for (const { name } of [...have.attributes]) {
    // Preserves user state: an open <details> and the roving tabindex.
    if (!want.hasAttribute(name) && name !== "open" && name !== "tabindex") have.removeAttribute(name);
  }
  // Leaves content owned by other code, such as a chart, untouched.
  if (want.hasAttribute("data-foreign")) return;
  if (have.nodeName === "SELECT" && have.name && have.selectedIndex >= 0) alignOptions(have, want);
  else align(have, want);
}

/** Keeps the selection. A selected option that is no longer offered stays, and is marked. */
function alignOptions(have, want) {
  const { value, text, dataset } = have.selectedOptions[0];
  const label = dataset.label ?? text;
  if (![...want.options].some((option) => option.value === value)) want.append(h("option", { value, "data-label": label }, `${label}, no longer available`));
  align(have, want);
  if (have.value !== value) have.value = value;
}

/** Adds a delegated event listener. The callback receives the element that matches the selector. */
export function on(type, selector, heard, root = document) {
  root.addEventListener(type, (event) => {
    const target = event.target.closest?.(selector);
    if (target && root.contains(target)) heard(target, event);
  });
}

export const place = (id) => document.getElementById(id);
