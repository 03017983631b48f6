package org.failoverdashboard.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Follows the manual's evaluation with Docker Compose. */
@Timeout(value = 25, unit = TimeUnit.MINUTES)
@Tag("containers")
@Tag("fault")
final class ComposeIT {
  private static final List<String> NODES = List.of("billing-fra", "billing-dub", "billing-iad");
  private static final String STANDBYS_SQL =
      "select count(*) from pg_stat_replication where application_name like 'billing-%'";

  @AutoClose private ContainerEngine engine;
  private final List<String> acknowledged = new ArrayList<>();

  @Test
  void clusterFailsOverAndRejoinsBeforeAndAfterItsAddressesChange() throws IOException {
    engine = new ContainerEngine();
    engine.compose("up --wait");
    assertThat(engine.compose("exec -T dashboard failover readiness billing"))
        .containsPattern("The host is lost +automatic");
    assertThat(engine.run("curl", "-fsS", "http://127.0.0.1:9080/login.xhtml")).contains("Sign in");
    assertThat(engine.compose("logs control")).doesNotContain("role \"postgres\" does not exist");
    engine.run(psql("create table invoice (id serial)"));

    killPrimaryAndAwaitRejoin();

    String primary = currentPrimary();
    List<String> addresses = addresses();
    engine.compose("down");
    // Occupies the former addresses, because an engine may assign them again.
    engine.compose("up --detach redis");
    for (int i = 0; i < 10; i++) {
      engine.run("podman run -d --network failover_default debian:13-slim sleep 1d".split(" "));
    }
    engine.compose("up --wait");
    assertThat(addresses()).doesNotContainAnyElementsOf(addresses);
    awaitProtection();
    assertThat(currentPrimary()).as("a restart is no reason to fail over").isEqualTo(primary);

    // A second automatic failover would wait for the cool-down.
    engine.compose("exec -T dashboard failover switchover billing --reason test --yes");
    awaitProtection();
    assertThat(currentPrimary()).isNotEqualTo(primary);
    assertThat(engine.run(psql("select id from invoice")).lines()).containsAll(acknowledged);
  }

  private void killPrimaryAndAwaitRejoin() throws IOException {
    write();
    String primary = currentPrimary();
    engine.compose("kill " + primary);
    write();
    assertThat(currentPrimary()).isNotEqualTo(primary);
    engine.compose("start " + primary);
    awaitProtection();
  }

  private void awaitProtection() throws IOException {
    engine.await(output -> output.equals("2\n"), psql(STANDBYS_SQL));
    engine.await(
        output -> output.contains("ready for failover  0") && !output.contains("verified"),
        "docker-compose exec -T dashboard failover readiness billing".split(" "));
    write();
  }

  private void write() throws IOException {
    acknowledged.add(
        engine.await(_ -> true, psql("insert into invoice default values returning id")).strip());
  }

  private String currentPrimary() throws IOException {
    return engine.await(_ -> true, psql("show cluster_name")).strip();
  }

  private List<String> addresses() throws IOException {
    List<String> addresses = new ArrayList<>();
    for (String node : NODES) {
      addresses.add(engine.compose("exec -T " + node + " hostname -i"));
    }
    return addresses;
  }

  /** Connects through HAProxy's published port. */
  private static String[] psql(String sql) {
    return new String[] {
      "timeout", "20", "psql", "-XAtqc", sql, "postgresql://app:development@127.0.0.1:15432/app"
    };
  }
}
