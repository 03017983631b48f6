package org.failoverdashboard.regions.api.postgres;

import java.util.Collection;

/** The rule that inventory edits and the writer of the managed list both obey. */
public final class SynchronousListRule {
  private SynchronousListRule() {}

  /**
   * Whether replacing the primary's list would stop commits that a standby confirms now.
   *
   * @param listed the standbys in the current list
   * @param target the standbys in the new list
   * @param streaming the application names that stream from the primary
   */
  public static boolean stopsCommits(
      Collection<String> listed, Collection<String> target, Collection<String> streaming) {
    return isSatisfied(listed, streaming) && !isSatisfied(target, streaming);
  }

  /** PostgreSQL ignores the case of application names. */
  public static boolean isSatisfied(Collection<String> listed, Collection<String> streaming) {
    return streaming.stream().anyMatch(name -> listed.stream().anyMatch(name::equalsIgnoreCase));
  }
}
