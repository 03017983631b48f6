package org.failoverdashboard.alerting.domain;

import org.failoverdashboard.alerting.api.AlertOutcome;

/**
 * What happens to an alert whose condition is no longer observed.
 *
 * @param ends false if the alert stays open, because the problem may continue
 */
record RecoveryVerdict(boolean ends, AlertOutcome outcome) {
  static RecoveryVerdict recovered(String observation) {
    return new RecoveryVerdict(true, new AlertOutcome(true, observation));
  }

  /** The alert ends, although no recovery was observed. */
  static RecoveryVerdict closed(String reason) {
    return new RecoveryVerdict(true, new AlertOutcome(false, reason));
  }

  static RecoveryVerdict unconfirmed(String reason) {
    return new RecoveryVerdict(false, new AlertOutcome(false, reason));
  }
}
