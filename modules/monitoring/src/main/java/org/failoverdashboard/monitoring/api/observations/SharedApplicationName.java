package org.failoverdashboard.monitoring.api.observations;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Works out which standbys are cascading when several share an {@code application_name}, such as
 * Debian's default {@code 15/main}. Only the number of receivers on each node can show that.
 *
 * @param primary how many receivers of that name the primary lists
 * @param standbys how many each standby lists
 * @param bearers the standbys that use the name
 */
public record SharedApplicationName<T>(long primary, Map<T, Long> standbys, Set<T> bearers) {

  /** Whether the standby streams from another standby; empty if the counts are ambiguous. */
  public Optional<Boolean> cascades(T standby) {
    if (onlyPrimarySendsTo(standby)) {
      return Optional.of(false);
    }
    long certainCount = bearers.stream().filter(this::onlyPrimarySendsTo).count();
    return primary <= certainCount ? Optional.of(true) : Optional.empty();
  }

  /** A standby cannot stream from itself. */
  private boolean onlyPrimarySendsTo(T standby) {
    return standbys.entrySet().stream()
        .allMatch(sender -> sender.getKey().equals(standby) || sender.getValue() == 0);
  }
}
