package org.failoverdashboard.core.readiness;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.Dependent.Transport;
import org.failoverdashboard.core.api.TrackedDependent.Sighting;
import org.failoverdashboard.core.dependents.HbaEntry;

/** Creates dependents and pg_hba.conf entries. */
final class TestClients {
  static final Dependent SHOP = application("app", "shop", "10.0.1.3");
  static final Dependent BARMAN = stream("barman_receive_wal", "barman", "10.0.2.1");
  static final Dependent CDC =
      new Dependent(
          DependentKind.LOGICAL_CONSUMER,
          "cdc",
          "shop",
          "10.0.2.2",
          Transport.TLS,
          "cdc",
          "debezium");
  static final Dependent HAPROXY = Dependent.loadBalancer("10.0.3.1");

  private TestClients() {}

  static Dependent application(String user, String database, String address) {
    return new Dependent(
        DependentKind.APPLICATION, user, database, address, transport(address), "", "");
  }

  static Dependent stream(String name, String slot, String address) {
    return new Dependent(
        DependentKind.WAL_CONSUMER, "replicator", "", address, transport(address), slot, name);
  }

  private static Transport transport(String address) {
    return address.isEmpty() || address.equals("127.0.0.1") ? Transport.LOCAL : Transport.TLS;
  }

  /** Parses lines with an optional netmask column, separated by semicolons. */
  static List<HbaEntry> hba(String lines) {
    return Stream.of(lines.split(";", -1))
        .map(line -> line.strip().split(" +", -1))
        .map(it ->
            new HbaEntry(
                it[0],
                List.of(it[1]),
                List.of(it[2]),
                it[3],
                it.length == 6 ? it[4] : "",
                it[it.length - 1]))
        .toList();
  }

  static Sighting sighting(Dependent dependent, Instant at) {
    return new Sighting(dependent, "", 1, at, at, Duration.ZERO, Duration.ofSeconds(12));
  }
}
