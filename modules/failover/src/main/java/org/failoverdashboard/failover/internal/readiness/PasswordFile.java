package org.failoverdashboard.failover.internal.readiness;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.failover.internal.servers.NodeSql;

/**
 * Reads the hosts and ports in a standby's password file, if the role may read server files. Lines
 * are {@code host:port:database:user:password} (PostgreSQL manual, 32.16 "The Password File"); the
 * password never leaves the server.
 */
final class PasswordFile {
  private static final String FIELD_REGEX = "((?:[^:\\\\]|\\\\.)*):";
  private static final Pattern LINE_PATTERN = Pattern.compile(FIELD_REGEX.repeat(4));

  /**
   * Without a name it is {@code .pgpass} in the home of the server's user, which packages put above
   * the data directory. What fails in a block is not in the server's log.
   */
  private static final String READ_SQL =
      """
      do $read$ begin
        perform set_config('failover_dashboard.lines', (
          select string_agg(substring(line from '^(?:(?:[^:\\\\]|\\\\.)*:){4}'), chr(10))
          from (select coalesce(nullif('{file}', ''),
                  regexp_replace(current_setting('data_directory'), '(/[^/]+){' || up || '}$', '')
                    || '/.pgpass') as path
                from generate_series(1, case when '{file}' = '' then 3 else 1 end) up) files,
            regexp_split_to_table(pg_read_file(path, 0, 100000, true), '\\r?\\n') line
          where line !~ '^#'), false);
      exception when others then null;
      end $read$\
      """;

  private PasswordFile() {}

  /** The lines that are for this standby, each with the host and the port that it is for. */
  static List<Fact> readMatchingLines(Connection connection, ConnectionString upstream)
      throws SQLException {
    if (upstream.addresses().isEmpty()
        || upstream.value("password").isPresent()
        || upstream.value("service").isPresent()) {
      return List.of();
    }
    String escapedPath = upstream.value("passfile").orElse("").replace("'", "''");
    String lines =
        NodeSql.roundTripWaiting(
            connection,
            row -> row.getString(1),
            List.of(),
            READ_SQL.replace("{file}", escapedPath),
            "select coalesce(current_setting('failover_dashboard.lines', true), '')");
    return lines.lines().flatMap(line -> parseLine(line, upstream)).toList();
  }

  private static Stream<Fact> parseLine(String line, ConnectionString upstream) {
    Matcher matcher = LINE_PATTERN.matcher(line);
    return matcher.matches()
            && List.of("*", "replication").contains(unescapeField(matcher, 3))
            && upstream.value("user").stream()
                .allMatch(user -> List.of("*", user).contains(unescapeField(matcher, 4)))
        ? Stream.of(
            new Fact(Kind.PASSWORD_LINE, unescapeField(matcher, 1), unescapeField(matcher, 2), ""))
        : Stream.empty();
  }

  private static String unescapeField(Matcher matcher, int number) {
    return matcher.group(number).replaceAll("\\\\(.)", "$1");
  }
}
