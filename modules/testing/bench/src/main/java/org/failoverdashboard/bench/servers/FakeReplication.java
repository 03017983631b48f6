package org.failoverdashboard.bench.servers;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * The replication state of a fake server: enough for a failover after its primary stops responding.
 * A streaming standby never lags. Only the volatile fields are thread-safe.
 */
final class FakeReplication {
  /** The WAL of a transaction with one empty message. */
  private static final int BYTES_PER_WRITE = 112;

  /** A login with TLS and SCRAM, and the timeline switch, across a continent. */
  private static final Duration STREAM_START = Duration.ofSeconds(1);

  private final String name;
  private final HostPort address;
  private final List<FakeReplication> cluster;
  private final Time time;
  private final Map<String, String> settings = new HashMap<>();
  private Lsn position = Lsn.parse("0/3000060");
  private String history = "";
  private boolean inRecovery;
  private @Nullable FakeReplication upstream;
  private Instant streamStart = Instant.MIN;
  private Instant receiverDeadline = Instant.MAX;
  private volatile @Nullable Instant isolatedAt;
  private volatile @Nullable Instant writableAt;

  /** The first server of the cluster is its primary. The caller adds this one to the list. */
  FakeReplication(String name, HostPort address, List<FakeReplication> cluster, Time time) {
    this.name = name;
    this.address = address;
    this.cluster = cluster;
    this.time = time;
    if (!cluster.isEmpty()) {
      inRecovery = true;
      upstream = cluster.getFirst();
      settings.put(
          "primary_conninfo",
          "host=%s port=%d application_name=%s"
              .formatted(upstream.address.host(), address.port(), name));
    }
  }

  String name() {
    return name;
  }

  HostPort address() {
    return address;
  }

  boolean inRecovery() {
    return inRecovery;
  }

  String position() {
    return position.toString();
  }

  Lsn lsn() {
    return position;
  }

  String history() {
    return sender().orElse(this).history;
  }

  int timeline() {
    return history().isEmpty() ? 1 : 2;
  }

  void isolate() {
    isolatedAt = time.now();
  }

  boolean isIsolated() {
    return isolatedAt != null;
  }

  /** Returns when this server first acknowledged a commit after its promotion. */
  Optional<Instant> writableAt() {
    return Optional.ofNullable(writableAt);
  }

  @Nullable String setting(String setting) {
    return settings.get(setting);
  }

  /** Applies ALTER SYSTEM. Only the receiver timeout waits for the reload. */
  void set(String setting, @Nullable String value) {
    settings.compute(setting, (_, _) -> value);
    if (setting.equals("primary_conninfo")) {
      List<HostPort> addresses =
          value == null || value.isEmpty() ? List.of() : ConnectionString.parse(value).addresses();
      upstream =
          cluster.stream().filter(it -> addresses.contains(it.address)).findFirst().orElse(null);
      streamStart = time.now().plus(STREAM_START);
    }
  }

  /** Applies a change of the catalog, which reaches every server. */
  void setEverywhere(String setting, @Nullable String value) {
    cluster.forEach(server -> server.set(setting, value));
  }

  /** A reload restarts the timer of a running WAL receiver. */
  void reload() {
    String timeout = setting("wal_receiver_timeout");
    if (sender().isPresent()) {
      receiverDeadline =
          timeout == null
              ? Instant.MAX
              : time.now().plusNanos(1_000 * Long.parseLong(timeout.replace("us", "")));
    }
  }

  /** Returns the server that the WAL receiver is connected to, even if it no longer responds. */
  Optional<FakeReplication> sender() {
    Instant now = time.now();
    return Optional.ofNullable(upstream)
        .filter(
            it -> now.isAfter(streamStart) && (!it.isIsolated() || now.isBefore(receiverDeadline)));
  }

  Instant lastMessageAt() {
    return Objects.requireNonNullElseGet(isolatedAt, time::now);
  }

  List<FakeReplication> receivers() {
    return cluster.stream().filter(it -> it.sender().filter(this::equals).isPresent()).toList();
  }

  String synchronousStandbyNames() {
    return cluster.isEmpty()
        ? ""
        : cluster.stream()
            .map(FakeReplication::name)
            .collect(Collectors.joining(", ", "ANY 1 (", ")"));
  }

  void promote() {
    if (inRecovery && upstream == null) {
      inRecovery = false;
      history = "1\t" + position + "\tno recovery target specified\n";
    }
  }

  void write() {
    position = new Lsn(position.bytes() + BYTES_PER_WRITE);
  }

  /** Replicates the writes, and returns false while they wait for a synchronous standby. */
  boolean tryCommit() {
    List<FakeReplication> receivers = receivers();
    receivers.forEach(receiver -> receiver.position = position);
    if (!receivers.isEmpty() && !history.isEmpty() && writableAt == null) {
      writableAt = time.now();
    }
    return cluster.isEmpty() || !receivers.isEmpty();
  }
}
