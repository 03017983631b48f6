package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.core.api.SettingScope;
import org.failoverdashboard.regions.api.postgres.ServerFacts;

/** The output of inspect.sh for one host. It contains passwords, so it is never printed. */
final class HostReport {
  private static final Pattern PASSWORD_LINE_PATTERN =
      Pattern.compile("(?:(?:[^:\\\\]|\\\\.)*+:){4}((?:[^:\\\\]|\\\\.)*+).*");

  private static final ObjectMapper JSON = new ObjectMapper();

  private final List<String> lines;

  HostReport(String output) {
    this.lines = output.lines().toList();
  }

  List<String> values(String name) {
    return lines.stream()
        .filter(line -> line.startsWith(name + "\t"))
        .map(line -> line.substring(name.length() + 1))
        .toList();
  }

  String value(String name) {
    return values(name).stream().findFirst().orElse("");
  }

  /** Returns a missing node if the report lacks that line. */
  JsonNode json(String name) {
    return parse(name, value(name));
  }

  Stream<JsonNode> jsonRows(String name) {
    return values(name).stream().map(row -> parse(name, row));
  }

  private static JsonNode parse(String name, String json) {
    try {
      return JSON.readTree(json);
    } catch (JsonProcessingException e) {
      throw ClientException.failed("Cannot read the " + name + " of a node.", e);
    }
  }

  HostReport without(String name) {
    return new HostReport(
        lines.stream().filter(it -> !it.startsWith(name + "\t")).collect(Collectors.joining("\n")));
  }

  long number(String name) {
    return Long.parseLong(value(name));
  }

  private Stream<String[]> rows(String name) {
    return values(name).stream().map(row -> row.split("\t", -1));
  }

  Optional<ConnectionString> connection(String name) {
    try {
      return values(name).stream().findFirst().map(ConnectionString::parse);
    } catch (IllegalArgumentException e) {
      throw ClientException.failed("Cannot read the " + name + " of a node: " + e.getMessage(), e);
    }
  }

  /** Returns the server's place in its cluster; empty if it is stopped. */
  Optional<ServerFacts> server() {
    return rows("server")
        .findFirst()
        .map(row ->
            new ServerFacts(
                row[0].equals("t"),
                row[1],
                row[2],
                value("cluster_name"),
                connection("primary_conninfo")
                    .flatMap(it -> it.value("application_name"))
                    .orElse(null),
                rows("sender")
                    .findFirst()
                    .map(sender -> new HostPort(sender[0], Integer.parseInt(sender[1])))
                    .orElse(null),
                rows("standby")
                    .map(standby ->
                        new ServerFacts.Standby(
                            standby[0], standby[1].isEmpty() ? null : standby[1]))
                    .toList()));
  }

  Optional<DatabaseRole> role(String name) {
    return rows("role")
        .filter(row -> row[0].equals(name))
        .findFirst()
        .map(row -> new DatabaseRole(name, row[1], row[2].equals("t"), row[3].equals("t")));
  }

  Stream<String> passwords() {
    return Stream.concat(
        connection("primary_conninfo").flatMap(it -> it.value("password")).stream(), passwords(""));
  }

  /** Returns the passwords of the password file's lines that start with the prefix. */
  Stream<String> passwords(String prefix) {
    return values("password_line").stream()
        .filter(line -> line.startsWith(prefix))
        .map(PASSWORD_LINE_PATTERN::matcher)
        .filter(Matcher::matches)
        .map(line -> line.group(1).replaceAll("\\\\(.)", "$1"));
  }

  /**
   * Returns the settings for a new standby, each as its name, a tab and its value. A managed
   * setting is the user's own only if ALTER SYSTEM did not set it.
   */
  Stream<String> sharedSettings() {
    return rows("parameter")
        .filter(row ->
            switch (SettingScope.of(row[0])) {
              case CLUSTER -> true;
              case MANAGED -> row[1].equals("f");
              case NODE -> false;
            })
        .map(row -> row[0] + "\t" + row[2]);
  }
}
