package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.failoverdashboard.web.system.DebianHosts.Said;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs a command on each host of a rolling restart. These hosts cannot reboot. */
@Tag("routine")
@Tag("fault")
@Timeout(900)
final class HostPatchIT {
  private static final String RESTART = "restart billing --reason test --yes ";

  @RegisterExtension private final RoutineCluster cluster = new RoutineCluster();

  @Test
  void patchesEachHostAsAStandbyAndResumesAfterAFailureAndAKill() throws IOException {
    String patch =
        "--run 'ls /var/lib/postgresql/*/main/standby.signal && sleep 3 && id -un >>/run/patched'";
    int primary = cluster.primary();
    List<Integer> standbys = cluster.standbys();
    cluster.startWriter();

    assertThat(cluster.run(3, RESTART + "--reboot")).contains("needs systemd");
    assertThat(cluster.run(1, RESTART + "--switch-back --run 'echo no mirror; exit 100'"))
        .contains("no mirror", "exit code 100");
    assertThat(cluster.run(2, RESTART + "--resume")).contains("Give its --run");
    cluster.killAt(
        RESTART + "--resume " + patch,
        "==> Run the command on " + RoutineCluster.name(standbys.getLast()));
    cluster.killAt(RESTART + "--resume " + patch, "    /var/lib/postgresql");
    assertThat(cluster.hosts().asRoot(primary, "ls /run")).doesNotContain("patched");
    assertThat(cluster.run(0, RESTART + "--resume " + patch)).contains("After: PostgreSQL");

    assertThat(cluster.hosts().asRoot(standbys.getFirst(), "cat /run/patched")).isEqualTo("root\n");
    assertThat(cluster.hosts().asRoot(standbys.getLast(), "cat /run/patched"))
        .isEqualTo("root\nroot\n");
    assertThat(cluster.hosts().asRoot(primary, "cat /run/patched")).isEqualTo("root\n");
    assertThat(cluster.primary()).isEqualTo(primary);
    assertThat(cluster.stopWriter().lost()).isZero();
  }

  @Test
  void failoverAvoidsTheHostThatIsBeingPatched() throws IOException {
    int primary = cluster.primary();
    List<Integer> standbys = cluster.standbys();
    cluster.startWriter();

    Said result =
        cluster.run(
            RESTART + "--run 'sleep 10'", "==> Run the command", _ -> cluster.crash(primary));
    cluster.awaitReady();

    assertThat(result.status()).as(result.text()).isEqualTo(1);
    assertThat(cluster.primary()).isEqualTo(standbys.getLast());
    cluster.run(0, RESTART + "--resume --run true");
    assertThat(cluster.stopWriter().lost()).isZero();
  }
}
