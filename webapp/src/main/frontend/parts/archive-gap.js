// The dialog that dismisses a possible gap in the WAL archive.

import { Reasoned, summaryAt } from "./reasoned.js";

export class DismissArchiveGap extends Reasoned {
  told({ name }) {
    const rest = `/clusters/${encodeURIComponent(name)}/archive-gap/dismiss`;
    return {
      title: `Dismiss the archive gap of ${name}`, does: "Dismiss", rest, body: {}, preview: summaryAt(`${rest}-preview`),
      means: "This ends the finding and its alert, and archives nothing. First check that the archive has these files, or take a new full backup.",
    };
  }
}
