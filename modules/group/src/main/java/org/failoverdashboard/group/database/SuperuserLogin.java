package org.failoverdashboard.group.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import javax.sql.DataSource;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.embedded.PostgresSettings;
import org.postgresql.ds.PGSimpleDataSource;

/** Logs in to the control database as its superuser, on this member or through a tunnel. */
public record SuperuserLogin(PostgresSettings settings) {

  /** Its commits do not wait for a standby. */
  public DataSource dataSource(int port, String database, Duration timeout) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(
        "jdbc:postgresql://127.0.0.1:%d/%s?sslmode=disable&gssEncMode=disable"
            .formatted(port, database));
    source.setUser(settings.superuser());
    source.setPassword(settings.password());
    source.setOptions("-c synchronous_commit=local");
    source.setSocketTimeout((int) timeout.toSeconds());
    return source;
  }

  /** Names a password file, because PostgreSQL logs each change of primary_conninfo. */
  String conninfo(int port, String applicationName) throws IOException {
    Path file = settings.dataDirectory().resolveSibling("pgpass").toAbsolutePath();
    String entry = "*:*:*:postgres:" + settings.password().replaceAll("[:\\\\]", "\\\\$0") + "\n";
    if (Files.notExists(file) || !Files.readString(file).equals(entry)) {
      FileOperations.writeDurably(file, entry);
    }
    settings.user().chown(file);
    return "host=127.0.0.1 port=%d user=postgres sslmode=disable gssencmode=disable application_name=%s passfile='%s'"
        .formatted(port, applicationName, file.toString().replaceAll("['\\\\]", "\\\\$0"));
  }
}
