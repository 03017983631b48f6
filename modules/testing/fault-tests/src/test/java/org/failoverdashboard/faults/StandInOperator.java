package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.lab.DataDirectories;
import org.failoverdashboard.lab.SqlClient;

/**
 * Applies the resources of {@link StandInKubernetes} to real PostgreSQL servers, in the order that
 * CloudNativePG documents. Pod west-2 does not run.
 */
final class StandInOperator implements AutoCloseable {
  static final String PASSWORD = "secret";
  static final List<String> PODS = List.of("east-1", "east-2", "west-1");

  private final Map<String, PostgresServer> pods = new HashMap<>();
  private final ExecutorService executor = Executors.newSingleThreadExecutor();
  private final StandInKubernetes kubernetes;

  StandInOperator(Path directory, StandInKubernetes kubernetes) {
    this.kubernetes = kubernetes;
    for (String name : PODS) {
      pods.put(
          name,
          new PostgresServer(
              PostgresSettings.of(
                      name, directory.resolve(name), PortAllocator.shared().next(), PASSWORD)
                  .with(Map.of("wal_retrieve_retry_interval", "100ms", "wal_keep_size", "64MB")),
              new SystemTime()));
    }
  }

  void start() throws IOException {
    pod("east-1").initialise();
    List<String> standbys = PODS.subList(1, PODS.size());
    for (String name : standbys) {
      DataDirectories.copyStopped(pod("east-1").dataDirectory(), pod(name).dataDirectory());
    }
    pod("east-1").start();
    standbys.forEach(name -> startStandby(name, "east-1"));
    kubernetes.afterPatch = name -> executor.execute(() -> reconcile(name));
  }

  PostgresServer pod(String name) {
    return Objects.requireNonNull(pods.get(name));
  }

  SqlClient sqlClient(String name) {
    return SqlClient.on(pod(name), "postgres");
  }

  private void reconcile(String cluster) {
    String current = kubernetes.text(cluster, "/status/currentPrimary");
    String target = kubernetes.text(cluster, "/status/targetPrimary");
    if (!target.equals(current)) {
      pod(current).stop(StopMode.FAST);
      sqlClient(target).execute("select pg_promote()", "checkpoint");
      kubernetes.set(cluster, "/status", "currentPrimary", target);
      kubernetes.set(cluster, "/status", "phase", StandInKubernetes.HEALTHY_PHASE);
      startStandby(current, target);
    } else if (kubernetes.text(cluster, "/spec/replica/primary").equals(cluster)) {
      sqlClient(current).execute("checkpoint");
      assertThat(kubernetes.text(cluster, "/spec/replica/promotionToken"))
          .isEqualTo(demotionToken(current));
      kubernetes.set(cluster, "/status", "demotionToken", "");
      sqlClient(current).execute("select pg_promote()", "checkpoint");
    } else {
      pod(current).stop(StopMode.FAST);
      startStandby(
          current,
          kubernetes.text(
              kubernetes.text(cluster, "/spec/replica/source"), "/status/currentPrimary"));
      kubernetes.set(cluster, "/status", "demotionToken", demotionToken(current));
    }
  }

  private String demotionToken(String name) {
    String json =
        sqlClient(name)
            .text(
                """
                select json_build_object('latestCheckpointTimelineID', timeline_id::text,
                                         'latestCheckpointREDOLocation', redo_lsn::text,
                                         'databaseSystemIdentifier', system_identifier::text)
                  from pg_control_checkpoint(), pg_control_system()
                """);
    return Base64.getEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8));
  }

  private void startStandby(String name, String upstream) {
    pod(name)
        .markStandby(
            "host=127.0.0.1 port=%d user=postgres password=%s application_name=%s"
                .formatted(pod(upstream).port(), PASSWORD, name));
    pod(name).start();
  }

  @Override
  public void close() {
    executor.close();
    pods.values().forEach(PostgresServer::close);
  }
}
