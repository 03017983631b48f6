// Renders tags as links to the filtered overview.

import { h } from "../lib/dom.js";
import { tagPath } from "../lib/links.js";

export const tags = (names = []) =>
  names.map((name) => h("a", { class: "tag", href: tagPath(name), "data-tag": name, title: `Filter by tag ${name}` }, name));
