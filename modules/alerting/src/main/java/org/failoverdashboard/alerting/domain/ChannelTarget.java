package org.failoverdashboard.alerting.domain;

import java.util.List;
import java.util.Set;
import org.failoverdashboard.alerting.api.ChannelType;

/**
 * A channel's address and credentials, which are stored encrypted and never logged. The fields
 * correspond to those of {@link org.failoverdashboard.alerting.api.ChannelForm}; omitted ones are
 * empty.
 */
public record ChannelTarget(
    ChannelType type, String address, String secret, String user, String sender, List<String> to) {
  public ChannelTarget {
    to = List.copyOf(to);
  }

  /** Whether every recipient of this target is also a recipient of the other. */
  public boolean addsNoRecipientsTo(ChannelTarget other) {
    return other.recipients().containsAll(recipients());
  }

  private Set<String> recipients() {
    return switch (type) {
      case EMAIL -> Set.copyOf(to);
      case PAGERDUTY -> Set.of(address + " " + secret);
      case ALERTMANAGER, SLACK, TEAMS, WEBHOOK -> Set.of(address);
    };
  }

  @Override
  public String toString() {
    return "Target[" + type + "]";
  }
}
