package org.failoverdashboard.history.api.charts;

/** Reports how many samples are waiting to be stored or were dropped. */
public interface SampleBacklog {
  Status status();

  /**
   * The state of the backlog.
   *
   * @param storing whether the last write attempt succeeded
   * @param waiting pending items in memory or in the disk journal
   * @param journaled pending items in the disk journal
   * @param bound the capacity of the memory queue
   * @param lost items dropped since startup
   */
  record Status(boolean storing, long waiting, long journaled, long bound, long lost) {}
}
