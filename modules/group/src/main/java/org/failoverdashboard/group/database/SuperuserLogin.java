package org.failoverdashboard.group.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.embedded.ControlDatabaseRoles;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.jdbc.PasswordProtection;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.util.PSQLState;

/**
 * Logs in to the control database as its superuser, on this member or through a tunnel. A server
 * can be before or after a rotation, so each login tries all passwords in the member's secrets.
 */
public record SuperuserLogin(PostgresSettings settings) {
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

  /** After a login, its password is the one that the server accepted. */
  private final class Source extends PGSimpleDataSource {
    private static final long serialVersionUID = 1;

    @Override
    public Connection getConnection() throws SQLException {
      List<String> passwords = candidates();
      for (int i = 0; ; i++) {
        try {
          Connection connection = getConnection(settings.superuser(), passwords.get(i));
          setPassword(passwords.get(i));
          return connection;
        } catch (SQLException e) {
          if (i == passwords.size() - 1
              || !PSQLState.INVALID_PASSWORD.getState().equals(e.getSQLState())) {
            throw e;
          }
        }
      }
    }
  }

  /** Its commits do not wait for a standby. */
  public DataSource dataSource(int port, String database, Duration timeout) {
    return source(port, database, timeout);
  }

  /** Returns the password that the server at this port accepts now. */
  public String acceptedPassword(int port) throws SQLException {
    Source source = source(port, "postgres", PROBE_TIMEOUT);
    source.getConnection().close();
    return String.valueOf(source.getPassword());
  }

  /** The WAL receiver and the instance read this file at each login to the primary. */
  public Path passwordFile() {
    return settings.dataDirectory().resolveSibling("pgpass").toAbsolutePath();
  }

  public void writePasswordFile(String controlPassword) throws IOException {
    Path file = passwordFile();
    String entries =
        ControlDatabaseRoles.passwords(controlPassword).entrySet().stream()
            .map(it ->
                "*:*:*:" + it.getKey() + ":" + it.getValue().replaceAll("[:\\\\]", "\\\\$0") + "\n")
            .collect(Collectors.joining());
    synchronized (SuperuserLogin.class) {
      if (Files.notExists(file) || !Files.readString(file).equals(entries)) {
        FileOperations.writeDurably(file, entries);
      }
      settings.user().chown(file);
    }
  }

  /**
   * Names a password file, because PostgreSQL logs each change of primary_conninfo. libpq tries
   * only one password, so during a rotation this asks the primary, whose tunnel must be open.
   */
  String conninfo(int port, String applicationName) throws IOException {
    try {
      boolean rotating = secrets().filter(InstallationSecrets::hasPendingPassword).isPresent();
      writePasswordFile(rotating ? acceptedPassword(port) : candidates().getFirst());
    } catch (SQLException e) {
      throw new IOException("Cannot log in to the control primary: " + e.getMessage(), e);
    }
    return "host=127.0.0.1 port=%d user=postgres sslmode=disable gssencmode=disable application_name=%s passfile='%s'"
        .formatted(
            port, applicationName, passwordFile().toString().replaceAll("['\\\\]", "\\\\$0"));
  }

  private Source source(int port, String database, Duration timeout) {
    Source source = new Source();
    source.setUrl(
        "jdbc:postgresql://127.0.0.1:%d/%s?sslmode=disable&gssEncMode=disable"
            .formatted(port, database));
    source.setRequireAuth(PasswordProtection.NO_CLEAR_TEXT);
    source.setOptions("-c synchronous_commit=local");
    source.setSocketTimeout((int) timeout.toSeconds());
    return source;
  }

  /** Returns the most likely password first. */
  private List<String> candidates() {
    return secrets()
        .map(it ->
            Stream.concat(
                    Stream.of(it.controlPassword()), it.history().passwords().reversed().stream())
                .distinct()
                .toList())
        .orElse(List.of(settings.password()));
  }

  /** PostgreSQL's directory is two levels below the member's data directory. */
  private Optional<InstallationSecrets> secrets() {
    return Optional.ofNullable(settings.dataDirectory().toAbsolutePath().getParent())
        .map(Path::getParent)
        .filter(InstallationSecrets::existIn)
        .map(InstallationSecrets::in);
  }
}
