package org.failoverdashboard.alerting.api;

/** The kinds of receiver that notifications can be sent to. */
public enum ChannelType {
  /** Does its own grouping, routing and silencing. Open alerts must be resent periodically. */
  ALERTMANAGER,
  EMAIL,
  PAGERDUTY,
  SLACK,
  /** Microsoft Teams, through a Power Automate workflow. */
  TEAMS,
  /** Any receiver of the Alertmanager webhook format. */
  WEBHOOK;

  /** Whether the receiver keeps an alert open until it receives the end. Others show messages. */
  public boolean tracksState() {
    return switch (this) {
      case ALERTMANAGER, PAGERDUTY, WEBHOOK -> true;
      case EMAIL, SLACK, TEAMS -> false;
    };
  }
}
