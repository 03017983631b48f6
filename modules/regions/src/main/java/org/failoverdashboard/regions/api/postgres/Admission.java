package org.failoverdashboard.regions.api.postgres;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/**
 * What lets the program in on the servers of a cluster, with no more rights than it needs.
 *
 * @param sql to be run by a superuser in psql on the primary, once; standbys take it over
 * @param hba the line for {@code pg_hba.conf} of every server
 * @param command what puts it there, at a shell of every server as the user postgres
 */
public record Admission(String sql, String hba, String command) {
  private static final String ROLES = read();

  /**
   * Before version 14, and wherever somebody chose so, a server keeps passwords as MD5, which no
   * line for SCRAM lets in; {@code \\password} asks the session how (PostgreSQL manual, 20.5 and
   * "psql").
   *
   * @param address from which the program comes
   * @param port of the server: its host may have others, each with a file of its own
   */
  public static Admission of(String user, String database, String address, int port) {
    String role = quoted(user);
    String sql =
        """
        %s
        CREATE ROLE %s LOGIN REPLICATION CONNECTION LIMIT 20;
        GRANT failover_act TO %s;
        SET password_encryption = 'scram-sha-256';
        \\password %s
        """
            .formatted(ROLES, role, role, role);
    String bits = address.contains(":") ? "/128" : "/32";
    String hba =
        "hostssl  %s  %s  %s%s  scram-sha-256"
            .formatted(inFile(database), inFile(user), address, bits);
    String command =
        "echo '%1$s' >>\"$(%2$s 'SHOW hba_file')\" && %2$s 'SELECT pg_reload_conf()'"
            .formatted(hba.replace("'", "'\\''"), "psql -p " + port + " -XAtc");
    return new Admission(sql, hba, command);
  }

  /** Others than these are read in lower case, or not at all (PostgreSQL manual, 4.1.1). */
  private static String quoted(String name) {
    return name.matches("[a-z_][a-z0-9_]*") ? name : '"' + name.replace("\"", "\"\"") + '"';
  }

  /** Words such as {@code all} have a meaning there unless quoted (PostgreSQL manual, 20.1). */
  private static String inFile(String name) {
    return name.matches("[a-z0-9_]+") && !name.matches("all|sameuser|samerole|replication")
        ? name
        : '"' + name + '"';
  }

  /** The statements of docs/roles.sql. */
  private static String read() {
    try (InputStream script = Admission.class.getResourceAsStream("roles.sql")) {
      if (script == null) {
        throw new IllegalStateException("The program lacks roles.sql");
      }
      return new String(script.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("--"))
          .collect(Collectors.joining("\n"));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read roles.sql", e);
    }
  }
}
