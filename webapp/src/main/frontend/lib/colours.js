// Current theme colors for canvas rendering.

const probe = document.createElement("span");
/** Cached because each lookup recomputes styles, and the map needs one per region. */
const asked = new Map();

/** A custom property of the style sheet as the browser understands it now: "rgb(10, 102, 64)". */
export function colour(name) {
  if (asked.size === 0) queueMicrotask(() => asked.clear());
  if (!asked.has(name)) {
    probe.style.color = `var(--${name})`;
    if (!probe.isConnected) document.body.append(probe);
    asked.set(name, getComputedStyle(probe).color);
  }
  return asked.get(name);
}

/** Calls back whenever light becomes dark or the other way round. */
export function onTheme(changed) {
  addEventListener("preferred", ({ detail }) => detail.name === "theme" && changed());
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", changed);
}
