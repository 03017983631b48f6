import assert from "node:assert/strict";
import test from "node:test";
import "./drawn.js";
import { showList } from "../lib/dom.js";

/** Enough of an element to keep children in order, and to count how many were put in. */
class List {
  childNodes = [];
  moves = 0;

  get firstChild() {
    return this.childNodes[0] ?? null;
  }

  insertBefore(node, before) {
    node.remove();
    this.childNodes.splice(before ? this.childNodes.indexOf(before) : this.childNodes.length, 0, node);
    this.moves++;
  }

  show(numbers) {
    this.moves = 0;
    showList(this, numbers, (number) => number, () => 0, (number) => this.#row(number));
    assert.deepEqual(this.childNodes.map(({ number }) => number), numbers);
    return this.moves;
  }

  #row(number) {
    const list = this;
    return {
      number,
      get nextSibling() {
        return list.childNodes[list.childNodes.indexOf(this) + 1] ?? null;
      },
      remove() {
        list.childNodes = list.childNodes.filter((other) => other !== this);
      },
    };
  }
}

const upTo = (count) => [...Array(count).keys()];

test("a row that takes another place is the only one that is moved, whichever way", () => {
  const list = new List();
  const all = upTo(200);
  list.show(all);
  assert.equal(list.show([...all.slice(1), 0]), 1);
  assert.equal(list.show(all), 1);
  assert.equal(list.show(all.slice(1)), 0);
});

test("rows stand as they are to, whatever came, went and changed places", () => {
  const list = new List();
  for (const step of [1, 7, 52, 3, 20, 2]) {
    list.show(upTo(53).map((at) => (at * step) % 53).filter((number) => number % 9 !== step));
  }
});
