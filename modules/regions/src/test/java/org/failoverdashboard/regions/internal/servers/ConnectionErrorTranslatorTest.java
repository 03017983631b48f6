package org.failoverdashboard.regions.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.sql.SQLException;
import javax.net.ssl.SSLException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionErrorTranslatorTest {
  private static Violation translate(SQLException failure) {
    return ConnectionErrorTranslator.translate(
        failure, new HostPort("db1", 5432), new Credentials("observer", "hunter2", "postgres"));
  }

  private static Violation translateCause(Throwable cause) {
    return translate(new SQLException("no connection", "08001", cause));
  }

  @ParameterizedTest
  @CsvSource({
    "28P01, password, password authentication failed for user observer",
    "28000, user, no pg_hba.conf entry",
    "3D000, database, there is no database postgres",
    "08P01, port, did not respond as a PostgreSQL server",
    "53300, host, no pg_hba.conf entry"
  })
  void mapsSqlStateToInvalidInputField(String state, String field, String reason) {
    Violation violation = translate(new SQLException("no pg_hba.conf entry", state));
    assertThat(violation.field()).isEqualTo(field);
    assertThat(violation.reason()).startsWith("db1:5432").contains(reason);
  }

  @Test
  void mapsSocketErrorToInvalidInputField() {
    assertThat(translateCause(new UnknownHostException("db1")).reason())
        .isEqualTo("db1: the host name does not resolve; check it, and this machine's DNS");
    assertThat(translateCause(new SocketTimeoutException("x")).reason()).contains("timed out");
    assertThat(translateCause(new NoRouteToHostException("x")).reason()).contains("no route");
    assertThat(translateCause(new ConnectException("Connection refused")).field())
        .isEqualTo("port");
    assertThat(translateCause(new ConnectException("Connection timed out")).field())
        .isEqualTo("host");
    assertThat(translateCause(new EOFException()).reason())
        .contains("not respond as a PostgreSQL server");
  }

  @Test
  void reportsLoginTimeoutAsTimeout() {
    Violation violation = translate(new SQLException("Connection attempt timed out.", "08001"));
    assertThat(violation.reason()).contains("timed out").doesNotContain("PostgreSQL server");
  }

  @Test
  void reportsUntrustedCertificate() {
    Violation untrusted =
        translateCause(new SSLException("x", new CertificateException("no path")));
    assertThat(untrusted.field()).isEqualTo("host");
    assertThat(untrusted.reason()).contains("certificate is not trusted", "FAILOVER_NODES_CA_FILE");

    String driverMessage = "The hostname db1 could not be verified by PgjdbcHostnameVerifier.";
    assertThat(translate(new SQLException(driverMessage, "08006")).reason())
        .contains("issued for other hosts");
    assertThat(translate(new SQLException("The server does not support SSL.", "08004")).reason())
        .isEqualTo("db1:5432: The server does not support SSL.");
  }

  @Test
  void omitsPasswordFromError() {
    assertThat(translate(new SQLException("x", "28P01")).toString()).doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          host=db1 application_name=s1 user=u   | s1
          application_name = 'with space' x=y   | with space
          host=db1 fallback_application_name=no |
          """)
  void extractsApplicationNameFromConnectionString(String text, String name) {
    assertThat(DiscoveryQueries.applicationName(text)).isEqualTo(name);
  }
}
