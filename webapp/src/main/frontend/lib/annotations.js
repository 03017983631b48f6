// Labels and layout of chart annotations. Pure.

const KINDS = {
  FAILOVER: { word: "Failover", tone: "failed", roleChange: true },
  SWITCHOVER: { word: "Switchover", tone: "primary", roleChange: true },
  TROUBLE: { word: "Problem", tone: "warning" },
  PAUSE: { word: "Automatic actions", tone: "idle" },
  MAINTENANCE: { word: "Maintenance", tone: "idle" },
  RESTART: { word: "Downtime", tone: "warning" },
};

/** More rows of labels would hide the data. */
const ROWS = [0, 1, 2];

export const annotationLook = (kind) => KINDS[kind] ?? { word: kind, tone: "idle" };

/**
 * Places the annotations that are within a plot. Role changes get their labels first, and then the newest.
 * @param xOf converts a time in seconds to a position
 * @param widthOf measures a label
 * @returns [{ x, tone, roleChange, text, left, width, row }]; row is undefined if the label has no room
 */
export function placeAnnotations(marks, plotWidth, xOf, widthOf) {
  const labels = [];
  return marks
    .map(({ at, kind }, index) => ({ roleChange: false, ...annotationLook(kind), number: index + 1, x: Math.round(xOf(Date.parse(at) / 1000)) }))
    .filter(({ x }) => x >= 0 && x <= plotWidth)
    .sort((a, b) => b.roleChange - a.roleChange || b.number - a.number)
    .map((mark) => {
      const text = mark.roleChange ? `${mark.number} ${mark.word}` : `${mark.number}`;
      const width = widthOf(text);
      const left = Math.max(0, Math.min(mark.x - width / 2, plotWidth - width));
      const row = ROWS.find((each) => !labels.some((other) => other.row === each && other.left <= left + width && left <= other.left + other.width));
      if (row !== undefined) labels.push({ left, width, row });
      return { ...mark, text, left, width, row };
    });
}
