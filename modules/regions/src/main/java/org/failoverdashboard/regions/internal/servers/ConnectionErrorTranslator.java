package org.failoverdashboard.regions.internal.servers;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.function.Predicate;
import org.failoverdashboard.common.errors.ExceptionCauses;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.jspecify.annotations.Nullable;

/** Translates a connection failure into a validation error on the responsible node field. */
final class ConnectionErrorTranslator {
  /** Matches the verifier's class name, because the driver's message is localized. */
  private static final Predicate<String> HOSTNAME_MISMATCH =
      message -> message.contains("PgjdbcHostnameVerifier");

  private ConnectionErrorTranslator() {}

  static Violation translate(SQLException failure, HostPort address, Credentials credentials) {
    Violation networkViolation = fromSocketError(failure, address);
    return networkViolation != null
        ? networkViolation
        : fromSqlState(failure, address, credentials);
  }

  private static @Nullable Violation fromSocketError(SQLException failure, HostPort address) {
    for (Throwable cause : ExceptionCauses.of(failure).skip(1).toList()) {
      switch (cause) {
        case UnknownHostException _ -> {
          return new Violation(
              "host",
              address.host()
                  + ": the host name does not resolve; check it, and this machine's DNS");
        }
        case SocketTimeoutException _ -> {
          return new Violation("host", timeoutMessage(address));
        }
        case NoRouteToHostException _ -> {
          return new Violation(
              "host",
              address + ": there is no route to this host; check firewalls and the address");
        }
        case ConnectException connectFailure -> {
          return fromConnectError(connectFailure, address);
        }
        case CertificateException _, FileNotFoundException _ -> {
          return new Violation("host", untrustedMessage(address, Sql.errorSummary(failure)));
        }
        case EOFException _ -> {
          return new Violation("port", notPostgresqlMessage(address));
        }
        default -> {}
      }
    }
    if (HOSTNAME_MISMATCH.test(Sql.errorSummary(failure))) {
      return new Violation("host", untrustedMessage(address, "it was issued for other hosts"));
    }
    return failure instanceof SQLTimeoutException
        ? new Violation("host", timeoutMessage(address))
        : null;
  }

  private static Violation fromConnectError(ConnectException failure, HostPort address) {
    boolean timedOut = String.valueOf(failure.getMessage()).contains("timed out");
    return timedOut
        ? new Violation("host", timeoutMessage(address))
        : new Violation(
            "port",
            address + ": the connection is refused; check that PostgreSQL runs and listens there");
  }

  /** PostgreSQL manual, appendix A, "PostgreSQL Error Codes". */
  private static Violation fromSqlState(
      SQLException failure, HostPort address, Credentials credentials) {
    String sqlState = String.valueOf(failure.getSQLState());
    return switch (sqlState) {
      case "28P01" ->
          new Violation(
              "password",
              address + ": password authentication failed for user " + credentials.user());
      case "28000" -> new Violation("user", address + ": " + Sql.errorSummary(failure));
      case "3D000" ->
          new Violation("database", address + ": there is no database " + credentials.database());
      case "08004" -> new Violation("port", address + ": " + Sql.errorSummary(failure));
      // The driver reports its own login timeout with 08001, and without a cause.
      case "08P01", "08006", "08001" ->
          Sql.errorSummary(failure).contains("timed out")
              ? new Violation("host", timeoutMessage(address))
              : new Violation("port", notPostgresqlMessage(address));
      default -> new Violation("host", address + ": " + Sql.errorSummary(failure));
    };
  }

  private static String untrustedMessage(HostPort address, String reason) {
    return address
        + ": the server certificate is not trusted ("
        + reason
        + "); check the host name, the server's certificate and FAILOVER_NODES_CA_FILE";
  }

  private static String timeoutMessage(HostPort address) {
    return address
        + ": the connection timed out; check firewalls, the address and the port, or try again if the server is busy";
  }

  private static String notPostgresqlMessage(HostPort address) {
    return address + ": the service did not respond as a PostgreSQL server; check the port";
  }
}
