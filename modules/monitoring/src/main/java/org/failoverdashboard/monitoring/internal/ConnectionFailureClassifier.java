package org.failoverdashboard.monitoring.internal;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.util.Locale;
import javax.net.ssl.SSLException;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** Classifies JDBC driver exceptions by {@link FailureKind}. */
final class ConnectionFailureClassifier {
  private ConnectionFailureClassifier() {}

  static NodeException classify(SQLException failure) {
    FailureKind kind = classifyKind(failure);
    return new NodeException(kind, describeFailure(kind, failure), classifyExit(failure));
  }

  /**
   * A fast shutdown and a killed postmaster both send SQLSTATE 57P01. The reporting routine
   * distinguishes them in every language (PostgreSQL's postgres.c and be-secure.c).
   */
  private static NodeException.Exit classifyExit(SQLException failure) {
    for (Throwable throwable : failure) {
      if (throwable instanceof PSQLException error && "57P01".equals(error.getSQLState())) {
        ServerErrorMessage message = error.getServerErrorMessage();
        return message != null && "ProcessInterrupts".equals(message.getRoutine())
            ? NodeException.Exit.SHUTDOWN
            : NodeException.Exit.CRASH;
      }
      if (throwable instanceof EOFException) {
        return NodeException.Exit.CRASH;
      }
    }
    return NodeException.Exit.NOT_SEEN;
  }

  private static FailureKind classifyKind(SQLException failure) {
    if (failure.getCause() instanceof MissingSecretException) {
      return FailureKind.NO_PASSWORD;
    }
    FailureKind networkKind = classifySocketError(failure);
    if (networkKind != null) {
      return networkKind;
    }
    return isCertificateUntrusted(failure) ? FailureKind.UNTRUSTED : classifySqlState(failure);
  }

  private static @Nullable FailureKind classifySocketError(Throwable failure) {
    for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      switch (cause) {
        case UnknownHostException unknown -> {
          return FailureKind.UNRESOLVED;
        }
        case SocketTimeoutException timeout -> {
          return FailureKind.TIMED_OUT;
        }
        case NoRouteToHostException noRouteError -> {
          return FailureKind.UNROUTABLE;
        }
        case ConnectException connectError -> {
          return classifyConnectError(connectError);
        }
        case SocketException socketError -> {
          return classifyBrokenSocket(socketError);
        }
        case EOFException endOfStream -> {
          return FailureKind.RESET;
        }
        default -> {}
      }
    }
    return null;
  }

  /**
   * Checked after socket errors, which can interrupt a handshake. The driver gives TLS errors the
   * SQLSTATE of a broken connection, which would count as evidence of a crash.
   */
  private static boolean isCertificateUntrusted(SQLException failure) {
    for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof SSLException
          || cause instanceof GeneralSecurityException
          || cause instanceof FileNotFoundException) {
        return true;
      }
    }
    // The verifier's class name appears in every translation of the message.
    return Sql.errorSummary(failure).contains("PgjdbcHostnameVerifier");
  }

  /** "Network is unreachable" also has this class, and proves nothing about the server. */
  private static FailureKind classifyBrokenSocket(SocketException failure) {
    String message = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
    return message.contains("unreachable") ? FailureKind.UNROUTABLE : FailureKind.RESET;
  }

  /** Several kernel errors share this exception class and differ only in the message. */
  private static FailureKind classifyConnectError(ConnectException failure) {
    String message = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
    if (message.contains("timed out")) {
      return FailureKind.TIMED_OUT;
    }
    return message.contains("unreachable") ? FailureKind.UNROUTABLE : FailureKind.REFUSED;
  }

  /** PostgreSQL manual, appendix A, "PostgreSQL Error Codes". */
  private static FailureKind classifySqlState(SQLException failure) {
    String sqlState = failure.getSQLState() == null ? "" : failure.getSQLState();
    if (sqlState.startsWith("28")) {
      return FailureKind.AUTHENTICATION;
    }
    return switch (sqlState) {
      case "57P03" -> classifyMessage(Sql.errorSummary(failure));
      case "57P01", "57P02" -> FailureKind.SHUTTING_DOWN;
      case "53300" -> FailureKind.TOO_MANY_CONNECTIONS;
      case "08P01", "08004" -> FailureKind.NOT_POSTGRESQL;
      case "08001", "08003", "08006" -> FailureKind.RESET;
      default -> FailureKind.ERROR;
    };
  }

  /** PostgreSQL's backend_startup.c, {@code BackendInitialize}; translated by lc_messages. */
  private static FailureKind classifyMessage(String message) {
    if (!message.contains("the database system is")) {
      return FailureKind.STARTING_OR_STOPPING;
    }
    return message.contains("shutting down") ? FailureKind.SHUTTING_DOWN : FailureKind.STARTING_UP;
  }

  /** Replaces the driver's vague network messages, and keeps the server's own messages. */
  private static String describeFailure(FailureKind kind, SQLException failure) {
    return switch (kind) {
      case TIMED_OUT,
          REFUSED,
          BLOCKED,
          DATA_MISSING,
          DATA_REPLACED,
          RESET,
          UNROUTABLE,
          UNRESOLVED ->
          kind.description();
      case UNTRUSTED -> kind.description() + ": " + Sql.errorSummary(failure);
      case CONNECTION_LOST,
          STARTING_UP,
          STARTING_OR_STOPPING,
          SHUTTING_DOWN,
          TOO_MANY_CONNECTIONS,
          AUTHENTICATION,
          NO_PASSWORD,
          NOT_POSTGRESQL,
          ERROR ->
          Sql.errorSummary(failure);
    };
  }
}
