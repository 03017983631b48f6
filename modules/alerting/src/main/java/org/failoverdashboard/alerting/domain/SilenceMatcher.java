package org.failoverdashboard.alerting.domain;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertSilence;
import org.failoverdashboard.alerting.api.SilencedAlert;

/** Determines how long an alert is silenced for all channels. */
public final class SilenceMatcher {
  private static final Comparator<AlertSilence> BY_END = Comparator.comparing(AlertSilence::endsAt);

  private SilenceMatcher() {}

  /** A shared alert is still sent while a silence is missing for it or any of its clusters. */
  public static Optional<SilencedAlert> match(
      Alert alert, List<AlertSilence> silences, Instant now) {
    List<Optional<AlertSilence>> longest =
        alert
            .perCluster()
            .map(scope -> silences.stream().filter(it -> it.covers(scope, now)).max(BY_END))
            .toList();
    if (longest.stream().anyMatch(Optional::isEmpty)) {
      return Optional.empty();
    }
    return longest.stream()
        .flatMap(Optional::stream)
        .min(BY_END)
        .map(silence ->
            new SilencedAlert(
                silence.endsAt().equals(Instant.MAX) ? null : silence.endsAt(),
                !NotificationPlanner.isUserCreated(silence)));
  }
}
