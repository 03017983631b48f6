package org.failoverdashboard.web.table;

import java.text.Normalizer;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The columns of a server list and their accepted header names. */
enum ServerListColumn {
  CLUSTER("cluster name", "replication group", "group"),
  NODE("name", "node name", "server", "server name", "instance"),
  HOST("host name", "address", "ip", "ip address", "fqdn", "dns name"),
  PORT("tcp port"),
  ROLE("type"),
  REGION(
      "region code", "location", "site", "datacenter", "data center", "datacentre", "data centre"),
  LATITUDE("lat"),
  LONGITUDE("lon", "long", "lng"),
  USER("user name", "db user", "login"),
  PASSWORD("pw", "pass"),
  PASSWORD_REFERENCE("secret"),
  DATABASE("db", "database name"),
  REPLICATION_HOST("replication address"),
  REPLICATION_PORT,
  PROMOTION,
  PRIORITY,
  MAINTENANCE,
  /** Free-text notes, which are ignored. */
  REMARK("remarks", "comment", "comments", "note", "notes", "description", "owner", "contact");

  /** Each between commas. */
  private final String aliases;

  ServerListColumn(String... otherNames) {
    aliases =
        Stream.concat(Stream.of(name()), Stream.of(otherNames))
            .map(ServerListColumn::normalize)
            .collect(Collectors.joining(",", ",", ","));
  }

  static Optional<ServerListColumn> fromHeader(String header) {
    // A spreadsheet can pad its header row with any number of empty cells.
    if (header.isEmpty()) {
      return Optional.empty();
    }
    String token = "," + normalize(header) + ",";
    return Stream.of(values()).filter(column -> column.aliases.contains(token)).findFirst();
  }

  /** Without regard to case, accents, blanks, dashes and underscores. */
  private static String normalize(String text) {
    return Normalizer.normalize(text, Normalizer.Form.NFD)
        .toLowerCase(Locale.ROOT)
        .replaceAll("[^\\p{L}\\p{N}]", "");
  }

  static String listNames() {
    return Stream.of(values())
        .map(column -> column.name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(", "));
  }
}
