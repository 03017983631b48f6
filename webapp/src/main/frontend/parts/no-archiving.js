// The dialog that accepts the end of WAL archiving.

import { Reasoned } from "./reasoned.js";

export class AcceptNoArchiving extends Reasoned {
  told({ name }) {
    return {
      title: `Accept that ${name} no longer archives WAL`, does: "Accept", rest: `/clusters/${encodeURIComponent(name)}/accept-no-archiving`, body: {},
      means: "This ends the finding and its alert, and changes no server. Backups that depend on the archive cannot be recovered past its last file.",
    };
  }
}
