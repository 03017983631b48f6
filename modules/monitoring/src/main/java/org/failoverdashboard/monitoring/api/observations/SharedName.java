package org.failoverdashboard.monitoring.api.observations;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A name under which several standbys may stream, as on Debian, where each server calls itself
 * {@code 15/main}. Lists of receivers do not say who of them is meant; how many there are does.
 *
 * @param primary how many receivers of that name the primary lists
 * @param standbys how many each standby lists
 * @param bearers the standbys that stream under it
 */
public record SharedName<T>(long primary, Map<T, Long> standbys, Set<T> bearers) {

  /** Whether that bearer streams from another standby; empty where the lists do not tell. */
  public Optional<Boolean> cascades(T standby) {
    if (onlyPrimarySendsTo(standby)) {
      return Optional.of(false);
    }
    long certain = bearers.stream().filter(this::onlyPrimarySendsTo).count();
    return primary <= certain ? Optional.of(true) : Optional.empty();
  }

  /** Nobody streams from himself. */
  private boolean onlyPrimarySendsTo(T standby) {
    return standbys.entrySet().stream()
        .allMatch(sender -> sender.getKey().equals(standby) || sender.getValue() == 0);
  }
}
