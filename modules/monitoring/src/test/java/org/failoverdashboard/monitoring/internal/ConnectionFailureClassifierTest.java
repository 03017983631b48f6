package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.KeyStoreException;
import java.security.cert.CertificateException;
import java.sql.SQLException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ConnectionFailureClassifierTest {
  @ParameterizedTest
  @CsvSource({
    "28P01, password authentication failed, AUTHENTICATION",
    "28000, no pg_hba.conf entry, AUTHENTICATION",
    "57P03, the database system is starting up, STARTING_UP",
    "57P03, the database system is not yet accepting connections, STARTING_UP",
    "57P03, the database system is in recovery mode, STARTING_UP",
    "57P03, the database system is shutting down, SHUTTING_DOWN",
    "57P03, das Datenbanksystem fährt herunter, STARTING_OR_STOPPING",
    "57P01, terminating connection due to administrator command, SHUTTING_DOWN",
    "57P02, terminating connection because of crash, SHUTTING_DOWN",
    "53300, sorry too many clients already, TOO_MANY_CONNECTIONS",
    "53200, out of memory, ERROR",
    "58030, could not write to file, ERROR",
    "3D000, database does not exist, ERROR",
    "08P01, protocol violation, NOT_POSTGRESQL",
    "08004, server rejected the connection, NOT_POSTGRESQL",
    "08006, an I/O error occurred, RESET"
  })
  void classifiesConnectionFailureBySqlState(String state, String message, FailureKind kind) {
    assertThat(classify(new SQLException(message, state))).isEqualTo(kind);
  }

  @Test
  void missingSqlStateIsGenericError() {
    assertThat(classify(new SQLException("?"))).isEqualTo(FailureKind.ERROR);
  }

  /** The driver's message is the same for most network errors. */
  @Test
  void replacesNetworkMessageAndKeepsServerMessage() {
    SQLException timeout =
        new SQLException(
            "An I/O error occurred.", "08006", new SocketTimeoutException("Read timed out"));
    assertThat(ConnectionFailureClassifier.classify(timeout).detail())
        .isEqualTo("is not responding");
    assertThat(
            ConnectionFailureClassifier.classify(new SQLException("FATAL: sorry\nmore", "53300"))
                .detail())
        .isEqualTo("FATAL: sorry");
  }

  static Stream<Arguments> socketErrors() {
    return Stream.of(
        Arguments.of(new UnknownHostException("nowhere"), FailureKind.UNRESOLVED),
        Arguments.of(new SocketTimeoutException("Read timed out"), FailureKind.TIMED_OUT),
        Arguments.of(new ConnectException("Connection timed out"), FailureKind.TIMED_OUT),
        Arguments.of(new ConnectException("Connection refused"), FailureKind.REFUSED),
        Arguments.of(new ConnectException("Network is unreachable"), FailureKind.UNROUTABLE),
        Arguments.of(new NoRouteToHostException("No route to host"), FailureKind.UNROUTABLE),
        Arguments.of(new SocketException("Connection reset"), FailureKind.RESET),
        Arguments.of(new SocketException("Network is unreachable"), FailureKind.UNROUTABLE),
        Arguments.of(new EOFException(), FailureKind.RESET));
  }

  @ParameterizedTest
  @MethodSource("socketErrors")
  void socketErrorTakesPrecedenceOverSqlState(IOException cause, FailureKind kind) {
    assertThat(classify(new SQLException("The connection attempt failed.", "08001", cause)))
        .isEqualTo(kind);
    assertThat(classify(new SQLException("failed", "08001", new IOException(cause))))
        .as("however deep")
        .isEqualTo(kind);
  }

  static Stream<Exception> tlsErrors() {
    return Stream.of(
        new SSLHandshakeException("no cipher suites in common"),
        new SSLException("unknown authority", new CertificateException("unable to find a path")),
        new FileNotFoundException("/etc/ca.pem"),
        new KeyStoreException("no certificate in it"));
  }

  /** No login was attempted, so the SQLSTATE says nothing about the server. */
  @Test
  void missingPasswordIsClassifiedAsInconclusiveFailure() {
    MissingSecretException missing = new MissingSecretException("the file x cannot be read");
    SQLException failure = new SQLException(missing.getMessage(), "28000", missing);

    assertThat(classify(failure)).isEqualTo(FailureKind.NO_PASSWORD);
    assertThat(classify(failure).meaning()).isEqualTo(FailureKind.Meaning.UNKNOWN);
    assertThat(ConnectionFailureClassifier.classify(failure).detail())
        .isEqualTo("the file x cannot be read");
  }

  /** All of them have the SQLSTATE of a broken connection. */
  @ParameterizedTest
  @MethodSource("tlsErrors")
  void tlsErrorIsClassifiedAsUntrustedRatherThanDead(Exception cause) {
    SQLException failure = new SQLException("SSL error: no", "08006", cause);

    assertThat(classify(failure)).isEqualTo(FailureKind.UNTRUSTED);
    assertThat(ConnectionFailureClassifier.classify(failure).detail())
        .isEqualTo("has no trusted TLS certificate: SSL error: no");
  }

  @Test
  void hostNameMismatchIsRecognizedInAnyLanguage() {
    assertThat(classify(new SQLException("Der Name ... PgjdbcHostnameVerifier", "08006")))
        .isEqualTo(FailureKind.UNTRUSTED);
  }

  @Test
  void connectionClosedDuringHandshakeIsClassifiedAsReset() {
    SSLException handshakeFailure =
        new SSLHandshakeException("Remote host terminated the handshake");
    handshakeFailure.initCause(new EOFException());

    assertThat(classify(new SQLException("SSL error", "08006", handshakeFailure)))
        .isEqualTo(FailureKind.RESET);
  }

  @Test
  void detailContainsOnlyFirstLine() {
    SQLException failure = new SQLException("FATAL: no\n  Detail: more", "28000");

    assertThat(ConnectionFailureClassifier.classify(failure).detail()).isEqualTo("FATAL: no");
  }

  private static FailureKind classify(SQLException failure) {
    return ConnectionFailureClassifier.classify(failure).kind();
  }
}
