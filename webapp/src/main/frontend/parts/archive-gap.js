// The dialog that dismisses a possible gap in the WAL archive.

import { Reasoned } from "./reasoned.js";

export class DismissArchiveGap extends Reasoned {
  told({ name }) {
    return {
      title: `Dismiss the archive gap of ${name}`, does: "Dismiss", rest: `/clusters/${encodeURIComponent(name)}/archive-gap/dismiss`, body: {},
      means: "This ends the finding and its alert, and archives nothing. First check that the archive has these files, or take a new full backup.",
    };
  }
}
