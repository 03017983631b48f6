package org.failoverdashboard.web.live.status;

import java.util.List;
import java.util.regex.Pattern;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.GroupStatus;
import org.jspecify.annotations.Nullable;

/** Explains an outage of the control database to an operator. The log has the driver's error. */
final class ControlDatabaseOutage {
  /** Liberty appends its message ID and the SQL state to a driver's message. */
  private static final Pattern ERROR_CODES =
      Pattern.compile("\\b[A-Z]{4,5}\\d{4}[EWI]:|,? *(SQL State|Error Code) = [\\w,]*\\w");

  private ControlDatabaseOutage() {}

  static String describe(ControlDatabase.Status status, @Nullable GroupStatus group) {
    if (status.state() != ControlDatabase.State.UNREACHABLE) {
      String reason = ERROR_CODES.matcher(status.reason()).replaceAll("").strip();
      return reason.endsWith(".") ? reason : reason + ".";
    }
    List<String> lost =
        group == null
            ? List.of()
            : group.members().stream()
                .filter(it -> it.role() == GroupStatus.GroupMemberRole.UNRESPONSIVE)
                .map(GroupStatus.GroupMemberStatus::name)
                .toList();
    if (group == null || lost.isEmpty()) {
      return "This instance cannot reach the control database. Run failover status for the error.";
    }
    return 2 * lost.size() < group.members().size()
        ? lost.getFirst() + " does not respond. The other members are electing a control primary."
        : "This member cannot reach %s, so it has no control database."
            .formatted(String.join(" and ", lost));
  }
}
