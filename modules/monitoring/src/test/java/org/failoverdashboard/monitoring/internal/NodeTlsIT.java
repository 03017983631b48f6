package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.failoverdashboard.common.network.ServerTls;
import org.failoverdashboard.common.network.ServerTls.Mode;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Tests monitoring of real servers over TLS, including untrusted certificates. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("monitoring")
class NodeTlsIT {
  private static final String UNTRUSTED_MESSAGE = "has no trusted TLS certificate";

  @AutoClose private MonitoredLab monitored;
  private CertificateAuthority authority;
  private CertificateAuthority otherAuthority;
  private ServerCertificate right;
  private Path caFile;

  @BeforeAll
  void start(@TempDir Path directory) {
    authority = CertificateAuthority.in(directory.resolve("authority"));
    otherAuthority = CertificateAuthority.in(directory.resolve("another"));
    right = authority.sign("right", "ip:127.0.0.1");
    caFile = directory.resolve("trusted.pem");
    monitored = new MonitoredLab(directory.resolve("lab"), true);
  }

  @BeforeEach
  void restoreValidTls() throws Exception {
    trust(authority);
    monitored.inventory.setTls(new ServerTls(Mode.VERIFY_FULL, Optional.of(caFile)));
    for (LabNode node : monitored.lab.nodes()) {
      installCertificate(node, right);
    }
    monitored.restartMonitoring();
    monitored.heal();
  }

  @Test
  void sendsPasswordInClearTextOnlyToVerifiedServer() throws Exception {
    LabNode standby = monitored.standby();
    Node node =
        monitored.inventory.cluster().nodes().stream()
            .filter(it -> it.name().equals(standby.name()))
            .findFirst()
            .orElseThrow();
    NodeConnector connector = new NodeConnector(monitored.inventory);
    Path file = standby.server().dataDirectory().resolve("pg_hba.conf");
    String rules = Files.readString(file);
    String user = monitored.inventory.credentials(node.id()).user();
    Files.writeString(file, "host all " + user + " all password\n" + rules);
    monitored.execute(standby, "select pg_reload_conf()", "select pg_sleep(0.2)");
    try {
      connector.openWithLongTimeout(node).close();

      monitored.inventory.setTls(new ServerTls(Mode.VERIFY_CA, Optional.of(caFile)));
      SQLException failure =
          catchThrowableOfType(SQLException.class, () -> connector.openWithLongTimeout(node));
      assertThat(failure.getMessage()).contains("FAILOVER_NODES_TLS=verify-full");
      assertThat(ConnectionFailureClassifier.classify(failure).kind())
          .isEqualTo(FailureKind.AUTHENTICATION);

      Files.writeString(file, "host all " + user + " all trust\n" + rules);
      monitored.execute(standby, "select pg_reload_conf()", "select pg_sleep(0.2)");
      connector.openWithLongTimeout(node).close();
    } finally {
      Files.writeString(file, rules);
      monitored.execute(standby, "select pg_reload_conf()");
    }
  }

  @Test
  void everyConnectionIsEncrypted() {
    for (LabNode node : monitored.lab.nodes()) {
      monitored.await(_ -> countSessions(node, "ssl") > 0 && countSessions(node, "not ssl") == 0);
    }
  }

  /** The driver closes the connection before it reports a timeout. */
  @Test
  void closingConnectionDoesNotWaitForAFrozenServer() throws SQLException {
    Connection connection =
        new NodeConnector(monitored.inventory)
            .openWithLongTimeout(monitored.inventory.cluster().nodes().getFirst());
    connection.setNetworkTimeout(Runnable::run, 600_000);
    monitored.primary().server().pause();
    try {
      assertTimeoutPreemptively(Eventually.TIMEOUT, () -> connection.abort(Runnable::run));
    } finally {
      monitored.primary().server().resume();
    }
  }

  @Test
  void primaryWithWrongHostCertificateIsUntrustedNotDead() throws Exception {
    installCertificate(monitored.primary(), authority.sign("other-host", "dns:db.example.com"));
    assertOnlySuspected("PgjdbcHostnameVerifier");
  }

  @Test
  void primaryWithUnknownCertificateAuthorityIsUntrustedNotDead() throws Exception {
    installCertificate(monitored.primary(), otherAuthority.sign("foreign", "ip:127.0.0.1"));
    assertOnlySuspected("PKIX path");
  }

  @Test
  void missingCaFileMakesPrimaryUntrustedNotDead() throws Exception {
    Files.delete(caFile);
    assertOnlySuspected("trusted.pem");
  }

  @Test
  void doesNotLogInToServerWithoutTls() {
    monitored.execute(monitored.primary(), "alter system set ssl = off", "select pg_reload_conf()");
    monitored.restartMonitoring();

    monitored.await(
        _ -> monitored.view(monitored.primary()).detail().contains("does not support SSL"));
    assertThat(monitored.view(monitored.primary()).state()).isEqualTo(NodeState.STALE);
  }

  @Test
  void changedCaFileAppliesToNextConnection() throws Exception {
    trust(otherAuthority);
    monitored.restartMonitoring();
    monitored.await(_ -> monitored.view(monitored.standby()).detail().contains(UNTRUSTED_MESSAGE));

    trust(authority);

    monitored.await(view -> view.diagnosis().kind() == Kind.HEALTHY);
  }

  /** Asserts that the primary is only suspected, even though no standby streams from it. */
  private void assertOnlySuspected(String reason) {
    monitored.primary().replicationProxy().fault(LinkFault.CUT);
    monitored.resetAndMarkTime();
    monitored.restartMonitoring();

    monitored.await(_ -> monitored.view(monitored.primary()).detail().contains(UNTRUSTED_MESSAGE));
    assertThat(monitored.view(monitored.primary()).detail()).contains(reason);
    assertThat(monitored.view(monitored.primary()).state()).isEqualTo(NodeState.STALE);
    monitored.awaitDiagnosis(Kind.PRIMARY_SUSPECTED, monitored.time.nanoTime());
    assertThat(monitored.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
  }

  private void trust(CertificateAuthority ca) throws IOException {
    Files.copy(ca.file(), caFile, StandardCopyOption.REPLACE_EXISTING);
  }

  private static void installCertificate(LabNode node, ServerCertificate certificate)
      throws SQLException {
    node.server().enableTls(certificate);
  }

  private static long countSessions(LabNode node, String condition) {
    return SqlClient.on(node)
        .number(
            "select count(*) from pg_stat_ssl join pg_stat_activity using (pid)"
                + " where application_name = 'failover-dashboard' and "
                + condition);
  }
}
