// Ranks search results. Pure.

const MOST = 12;

/**
 * Finds items that match every query word. Ranking: name prefix, word prefix, substring, kind, then tag or
 * description.
 * @returns [{ item, rank }], at most 12
 */
export function find(items, query) {
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  return items
    .map((item) => ({ item, rank: words.reduce((sum, word) => sum + rank(item, word), 0) }))
    .filter((match) => match.rank < Infinity)
    .sort((a, b) => a.rank - b.rank)
    .slice(0, MOST);
}

function rank({ name, detail, kind, tags = [] }, word) {
  const text = name.toLowerCase();
  const at = text.indexOf(word);
  if (at === 0) return 0;
  if (at > 0) return /[a-z0-9]/.test(text[at - 1]) ? 2 : 1;
  if (kind.startsWith(word)) return 3;
  return [detail.toLowerCase(), ...tags].some((told) => told.includes(word)) ? 4 : Infinity;
}
