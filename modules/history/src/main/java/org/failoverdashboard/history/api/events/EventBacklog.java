package org.failoverdashboard.history.api.events;

/** Reports how many events are waiting to be stored or were dropped. */
public interface EventBacklog {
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
  record Status(boolean storing, int waiting, int journaled, int bound, long lost) {}
}
