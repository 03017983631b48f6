package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;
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
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Tests monitoring of real servers over TLS, including untrusted certificates. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("slow")
class NodeTlsIT {
  private static final String UNTRUSTED = "has no trusted TLS certificate";

  private MonitoredLab watched;
  private CertificateAuthority authority;
  private CertificateAuthority another;
  private ServerCertificate right;
  private Path trusted;

  @BeforeAll
  void start(@TempDir Path directory) {
    authority = CertificateAuthority.in(directory.resolve("authority"));
    another = CertificateAuthority.in(directory.resolve("another"));
    right = authority.sign("right", "ip:127.0.0.1");
    trusted = directory.resolve("trusted.pem");
    watched = new MonitoredLab(directory.resolve("lab"), true);
  }

  @AfterAll
  void stop() {
    watched.close();
  }

  @BeforeEach
  void allIsWell() throws Exception {
    trust(authority);
    watched.inventory.connectBy(new ServerTls(Mode.VERIFY_FULL, Optional.of(trusted)));
    for (LabNode node : watched.lab.nodes()) {
      show(node, right);
    }
    watched.restartMonitoring();
    watched.heal();
  }

  @Test
  void everyConnectionIsEncrypted() {
    for (LabNode node : watched.lab.nodes()) {
      watched.await(_ -> sessions(node, "ssl") > 0 && sessions(node, "not ssl") == 0);
    }
  }

  /** The driver closes the connection before it reports a timeout. */
  @Test
  void closingDoesNotWaitForAFrozenServer() throws SQLException {
    Connection connection =
        new NodeConnector(watched.inventory)
            .openWithLongTimeout(watched.inventory.cluster().nodes().getFirst());
    connection.setNetworkTimeout(Runnable::run, 600_000);
    watched.primary().server().pause();
    try {
      assertTimeoutPreemptively(Eventually.TIMEOUT, () -> connection.abort(Runnable::run));
    } finally {
      watched.primary().server().resume();
    }
  }

  @Test
  void wrongHostCertificateIsUntrustedNotDead() throws Exception {
    show(watched.primary(), authority.sign("other-host", "dns:db.example.com"));
    doubted("PgjdbcHostnameVerifier");
  }

  @Test
  void unknownAuthorityIsUntrustedNotDead() throws Exception {
    show(watched.primary(), another.sign("foreign", "ip:127.0.0.1"));
    doubted("PKIX path");
  }

  @Test
  void missingCaFileIsUntrustedNotDead() throws Exception {
    Files.delete(trusted);
    doubted("trusted.pem");
  }

  @Test
  void doesNotLogInToServerWithoutTls() {
    watched.execute(watched.primary(), "alter system set ssl = off", "select pg_reload_conf()");
    watched.restartMonitoring();

    watched.await(_ -> watched.view(watched.primary()).detail().contains("does not support SSL"));
    assertThat(watched.view(watched.primary()).state()).isEqualTo(NodeState.STALE);
  }

  @Test
  void changedCaFileAppliesToNextConnection() throws Exception {
    trust(another);
    watched.restartMonitoring();
    watched.await(_ -> watched.view(watched.standby()).detail().contains(UNTRUSTED));

    trust(authority);

    watched.await(view -> view.diagnosis().kind() == Kind.HEALTHY);
  }

  /** Asserts that the primary is only suspected, even though no standby streams from it. */
  private void doubted(String why) {
    watched.primary().replicationProxy().fault(LinkFault.CUT);
    watched.now();
    watched.restartMonitoring();

    watched.await(_ -> watched.view(watched.primary()).detail().contains(UNTRUSTED));
    assertThat(watched.view(watched.primary()).detail()).contains(why);
    assertThat(watched.view(watched.primary()).state()).isEqualTo(NodeState.STALE);
    watched.awaitDiagnosis(Kind.PRIMARY_SUSPECTED, watched.time.nanoTime());
    assertThat(watched.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
  }

  private void trust(CertificateAuthority one) throws IOException {
    Files.copy(one.file(), trusted, StandardCopyOption.REPLACE_EXISTING);
  }

  private static void show(LabNode node, ServerCertificate shown) throws SQLException {
    node.server().enableTls(shown);
  }

  private static long sessions(LabNode node, String which) {
    return SqlClient.on(node)
        .number(
            "select count(*) from pg_stat_ssl join pg_stat_activity using (pid)"
                + " where application_name = 'failover-dashboard' and "
                + which);
  }
}
