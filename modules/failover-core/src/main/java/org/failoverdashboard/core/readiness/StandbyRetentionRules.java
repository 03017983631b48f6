package org.failoverdashboard.core.readiness;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.StandbyRetention;
import org.failoverdashboard.core.api.StandbyRetention.Loss;
import org.failoverdashboard.core.api.StandbyRetention.SizeLimit;
import org.failoverdashboard.core.api.StandbyRetention.WalSource;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/** Determines which slot or setting retains the WAL of each standby, and up to which limit. */
public final class StandbyRetentionRules {
  private final ClusterObservations observations;
  private final List<ServerInspection> servers;
  private final Map<NodeId, String> slotNames;
  private final Readiness previous;
  private final Readiness currentReadiness;

  /**
   * @param slotNames the stored slot names, for standbys that this instance has never inspected
   * @param previous the previous result, which knows the standbys that have since stopped
   */
  public StandbyRetentionRules(
      ClusterObservations observations,
      List<ServerInspection> servers,
      Map<NodeId, String> slotNames,
      Readiness previous,
      Readiness currentReadiness) {
    this.observations = observations;
    this.servers = servers.stream().filter(ServerInspection::hasResponded).toList();
    this.slotNames = slotNames;
    this.previous = previous;
    this.currentReadiness = currentReadiness;
  }

  /**
   * Returns one entry per standby. The previous ones stay if the primary could not be inspected.
   */
  public List<StandbyRetention> evaluate() {
    return findServer(currentReadiness.primary())
        .map(primary -> observations.others().stream().map(it -> retention(it, primary)).toList())
        .orElse(hasSamePrimary() ? previous.retention() : List.of());
  }

  private StandbyRetention retention(NodeObservations standby, ServerInspection primary) {
    String standbyName = standby.node().name();
    String slotName = slotName(standby.node());
    ServerInspection slotServer = findSlotServer(standbyName, slotName).orElse(primary);
    boolean usesArchive =
        findServer(standbyName)
            .map(it -> it.setting("restore_command").equals("true"))
            .or(() -> previousRetention(standbyName).map(it -> it.source().archive()))
            .orElse(false);
    WalSource source =
        new WalSource(slotServer.node().name(), slotName.isEmpty() ? null : slotName, usesArchive);
    boolean streaming = isStreaming(standby, slotServer, slotName);
    Lsn position =
        standby.lastKnown().map(it -> it.position().max(standby.highestPosition())).orElse(null);
    Fact slot =
        slotServer
            .all(Kind.SLOT_RETENTION)
            .filter(it -> it.name().equals(slotName) && !slotServer.hasInvalidatedSlot(slotName))
            .findFirst()
            .orElse(null);
    if (slot != null) {
      Lsn restartLsn = new Lsn(Long.parseLong(slot.value()));
      // A slot that was recreated while its standby was disconnected starts too late to protect it.
      boolean slotAhead =
          !streaming
              && standby.current().isPresent()
              && position != null
              && position.bytes() / segmentBytes(slotServer)
                  < restartLsn.bytes() / segmentBytes(slotServer);
      if (!slotAhead) {
        return new StandbyRetention(
            standbyName,
            source,
            streaming,
            restartLsn,
            receiveRate(standbyName, restartLsn),
            slotLimit(slotServer, slotName, restartLsn),
            slotExpiry(slotServer, slot),
            null);
      }
    }
    Loss loss = slot == null && !slotName.isEmpty() ? Loss.SLOT : null;
    if (position == null || usesArchive) {
      return new StandbyRetention(standbyName, source, streaming, position, null, null, null, loss);
    }
    boolean walRemoved = slotServer.numericValue(Kind.OLDEST_WAL).orElse(0L) > position.bytes();
    return new StandbyRetention(
        standbyName,
        source,
        streaming,
        position,
        receiveRate(standbyName, position),
        serverLimit(slotServer, "wal_keep_size", position),
        null,
        walRemoved ? Loss.WAL : loss);
  }

  private String slotName(Node standby) {
    return findServer(standby.name())
        .map(it -> it.setting("primary_slot_name"))
        .or(() ->
            previousRetention(standby.name())
                .filter(it -> it.neededFrom() != null || it.source().slot() != null)
                .map(it -> Objects.requireNonNullElse(it.source().slot(), "")))
        .orElse(slotNames.getOrDefault(standby.id(), ""));
  }

  /** Returns the server on which the slot was last active, which is a standby in a cascade. */
  private Optional<ServerInspection> findSlotServer(String standby, String slot) {
    return servers.stream()
        .filter(it -> it.hasActiveSlot(slot))
        .findFirst()
        .or(() ->
            previousRetention(standby)
                .filter(_ -> hasSamePrimary())
                .flatMap(it -> findServer(it.source().server())));
  }

  /** A standby that this instance cannot reach may still stream. */
  private boolean isStreaming(NodeObservations standby, ServerInspection slotServer, String slot) {
    if (!slot.isEmpty()) {
      return slotServer.hasActiveSlot(slot);
    }
    return findServer(standby.node().name())
        .map(it -> it.firstFact(Kind.RECEIVER).isPresent())
        .orElseGet(() ->
            servers.stream()
                    .flatMap(it -> it.all(Kind.SENDER))
                    .filter(it -> it.name().equalsIgnoreCase(standby.receiverName()))
                    .count()
                >= observations.nodesWithApplicationName(standby.receiverName()).stream()
                    .filter(it -> !it.node().name().equals(currentReadiness.primary()))
                    .count());
  }

  private @Nullable SizeLimit slotLimit(ServerInspection slotServer, String slot, Lsn restartLsn) {
    SizeLimit serverLimit =
        slotServer.numericValue("max_slot_wal_keep_size") < 0
            ? null
            : serverLimit(slotServer, "max_slot_wal_keep_size", restartLsn);
    Policy policy = observations.cluster().policy();
    long policyLimitBytes = policy.slotLimitBytes();
    boolean slotMayBeDropped =
        !slotServer.hasActiveSlot(slot) && dropsInactiveSlots(policy, currentReadiness, slotServer);
    return slotMayBeDropped && (serverLimit == null || policyLimitBytes < serverLimit.bytes())
        ? new SizeLimit("slot_limit_bytes", policyLimitBytes)
        : serverLimit;
  }

  /** A pause only postpones the drop, so the policy's limit counts then too. */
  static boolean dropsInactiveSlots(Policy policy, Readiness readiness, ServerInspection server) {
    return policy.slotLimitBytes() > 0
        && !readiness.monitorOnly()
        && server.missingPrivileges("keep-slots").findAny().isEmpty();
  }

  /**
   * Counts whole segments and never less than {@code wal_keep_size}, as {@code safe_wal_size} does.
   */
  private static SizeLimit serverLimit(ServerInspection server, String setting, Lsn neededFrom) {
    String limitingSetting =
        server.numericValue("wal_keep_size") > server.numericValue(setting)
            ? "wal_keep_size"
            : setting;
    long segmentSize = segmentBytes(server);
    long segmentCount = (server.numericValue(limitingSetting) << 20) / segmentSize + 1;
    return new SizeLimit(
        limitingSetting, segmentCount * segmentSize - neededFrom.bytes() % segmentSize);
  }

  private static long segmentBytes(ServerInspection server) {
    return Math.max(1, server.numericValue("wal_segment_size"));
  }

  private @Nullable Instant slotExpiry(ServerInspection slotServer, Fact slot) {
    long timeoutSeconds = slotServer.numericValue("idle_replication_slot_timeout");
    return timeoutSeconds == 0 || slot.more().isEmpty()
        ? null
        : currentReadiness.askedAt().plusSeconds(timeoutSeconds - Long.parseLong(slot.more()));
  }

  private @Nullable Long receiveRate(String standby, Lsn position) {
    StandbyRetention previousRetention =
        previousRetention(standby).filter(StandbyRetention::streaming).orElse(null);
    if (previousRetention == null || previousRetention.neededFrom() == null) {
      return null;
    }
    double elapsedSeconds = (currentReadiness.askedNanos() - previous.askedNanos()) / 1e9;
    if (elapsedSeconds < 2) {
      return previousRetention.receiveBytesPerSecond();
    }
    return Math.round(position.bytesAheadOf(previousRetention.neededFrom()) / elapsedSeconds);
  }

  private boolean hasSamePrimary() {
    return Objects.equals(previous.primary(), currentReadiness.primary());
  }

  private Optional<StandbyRetention> previousRetention(String standby) {
    return previous.retention().stream().filter(it -> it.node().equals(standby)).findFirst();
  }

  private Optional<ServerInspection> findServer(@Nullable String name) {
    return servers.stream().filter(it -> it.node().name().equals(name)).findFirst();
  }
}
