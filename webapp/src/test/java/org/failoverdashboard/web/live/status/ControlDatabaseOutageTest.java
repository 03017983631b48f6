package org.failoverdashboard.web.live.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.common.GroupStatus.GroupMemberRole;
import org.failoverdashboard.common.GroupStatus.GroupMemberStatus;
import org.junit.jupiter.api.Test;

class ControlDatabaseOutageTest {
  private static final String ERROR =
      "The connection attempt failed. DSRA0010E: SQL State = 08001, Error Code = 0";

  @Test
  void showsNoInternalErrorCode() {
    for (ControlDatabase.State state : ControlDatabase.State.values()) {
      assertThat(ControlDatabaseOutage.describe(new ControlDatabase.Status(state, ERROR), null))
          .doesNotContain("DSRA", "08001", "Error Code");
    }
  }

  @Test
  void namesTheLostMembers() {
    assertThat(describe(GroupMemberRole.WAITING))
        .startsWith("c does not respond.")
        .contains("electing");
    assertThat(describe(GroupMemberRole.UNRESPONSIVE))
        .contains("b and c")
        .doesNotContain("electing");
  }

  private static String describe(GroupMemberRole second) {
    List<GroupMemberStatus> members =
        List.of(
            member("a", GroupMemberRole.WAITING),
            member("b", second),
            member("c", GroupMemberRole.UNRESPONSIVE));
    return ControlDatabaseOutage.describe(
        new ControlDatabase.Status(ControlDatabase.State.UNREACHABLE, ERROR),
        new GroupStatus(Instant.EPOCH, false, "", List.of(), 1, 15, members, false));
  }

  private static GroupMemberStatus member(String name, GroupMemberRole role) {
    return new GroupMemberStatus(
        name, name, "", role, true, null, "", "", false, List.of(), null, null);
  }
}
