package org.failoverdashboard.core.archive;

/** How a primary can archive WAL that it received as a standby. The names are stored. */
public enum BackfillMethod {
  /** It does not archive. */
  NONE,
  /** Run archive_command directly. A command that refuses a duplicate would block the archiver. */
  COMMAND,
  /**
   * Queue the files for the archiver. Archive libraries and pgBackRest's asynchronous mode work
   * only that way, and both accept identical duplicates.
   */
  QUEUE
}
