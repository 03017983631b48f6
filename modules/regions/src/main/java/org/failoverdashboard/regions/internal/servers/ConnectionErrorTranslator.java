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
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.internal.ExceptionCauses;
import org.jspecify.annotations.Nullable;

/** Translates a connection failure into a validation error on the responsible node field. */
final class ConnectionErrorTranslator {
  /** Matches the verifier's class name, because the driver's message is localized. */
  private static final Predicate<String> OTHER_HOST =
      message -> message.contains("PgjdbcHostnameVerifier");

  private ConnectionErrorTranslator() {}

  static Violation explain(SQLException failure, HostPort address, Credentials credentials) {
    Violation network = ofSocket(failure, address);
    return network != null ? network : ofSqlState(failure, address, credentials);
  }

  private static @Nullable Violation ofSocket(SQLException failure, HostPort address) {
    Throwable cause = failure.getCause();
    for (int depth = 0; cause != null && depth < ExceptionCauses.DEEPEST; depth++) {
      switch (cause) {
        case UnknownHostException _ -> {
          return new Violation(
              "host",
              address.host()
                  + ": the host name does not resolve; check it, and this machine's DNS");
        }
        case SocketTimeoutException _ -> {
          return new Violation("host", timedOut(address));
        }
        case NoRouteToHostException _ -> {
          return new Violation(
              "host",
              address + ": there is no route to this host; check firewalls and the address");
        }
        case ConnectException refused -> {
          return ofConnect(refused, address);
        }
        case CertificateException _ -> {
          return new Violation("host", untrusted(address, message(failure)));
        }
        case FileNotFoundException _ -> {
          return new Violation("host", untrusted(address, message(failure)));
        }
        case EOFException _ -> {
          return new Violation("port", notPostgresql(address));
        }
        default -> cause = cause.getCause();
      }
    }
    if (OTHER_HOST.test(message(failure))) {
      return new Violation("host", untrusted(address, "it was issued for other hosts"));
    }
    return failure instanceof SQLTimeoutException ? new Violation("host", timedOut(address)) : null;
  }

  private static Violation ofConnect(ConnectException failure, HostPort address) {
    boolean timedOut = String.valueOf(failure.getMessage()).contains("timed out");
    return timedOut
        ? new Violation("host", timedOut(address))
        : new Violation(
            "port",
            address + ": the connection is refused; check that PostgreSQL runs and listens there");
  }

  /** PostgreSQL manual, appendix A, "PostgreSQL Error Codes". */
  private static Violation ofSqlState(
      SQLException failure, HostPort address, Credentials credentials) {
    String state = String.valueOf(failure.getSQLState());
    return switch (state) {
      case "28P01" ->
          new Violation(
              "password",
              address + ": password authentication failed for user " + credentials.user());
      case "28000" -> new Violation("user", address + ": " + message(failure));
      case "3D000" ->
          new Violation("database", address + ": there is no database " + credentials.database());
      case "08004" -> new Violation("port", address + ": " + message(failure));
      case "08P01", "08006", "08001" -> new Violation("port", notPostgresql(address));
      default -> new Violation("host", address + ": " + message(failure));
    };
  }

  private static String untrusted(HostPort address, String reason) {
    return address
        + ": the server certificate is not trusted ("
        + reason
        + "); check the host name, the server's certificate and FAILOVER_NODES_CA_FILE";
  }

  private static String timedOut(HostPort address) {
    return address + ": the connection timed out; check firewalls, the address and the port";
  }

  private static String notPostgresql(HostPort address) {
    return address + ": the service did not respond as a PostgreSQL server; check the port";
  }

  private static String message(SQLException failure) {
    return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
  }
}
