package org.failoverdashboard.monitoring;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.ServerState.Receiver;
import org.failoverdashboard.monitoring.api.observations.ServerState.Sender;
import org.jspecify.annotations.Nullable;

/** Creates server states for tests, with a round trip of zero. */
public final class ServerStates {
  private static final int VERSION = 180_006;

  private ServerStates() {}

  public static ServerState primary(String lsn, Sender... senders) {
    return state(false, lsn, null, List.of(senders), false, VERSION);
  }

  public static ServerState readOnlyPrimary(String lsn) {
    return state(false, lsn, null, List.of(), true, VERSION);
  }

  /** Streams from that node, from which a message has just arrived. */
  public static ServerState standbyOf(String upstream, String replayLsn) {
    return standbyOf(upstream, replayLsn, Duration.ZERO);
  }

  /** Streams from that node, from which the last message came that long ago. */
  public static ServerState standbyOf(String upstream, String replayLsn, Duration lastMessageAge) {
    return standbyOf(upstream, replayLsn, lastMessageAge, VERSION);
  }

  public static ServerState standbyOf(
      String upstream, String replayLsn, Duration lastMessageAge, int version) {
    HostPort from = ObservationScenario.replicationAddress(upstream);
    Receiver receiver =
        new Receiver("streaming", from.host(), from.port(), 1, lastMessageAge, null);
    return state(true, replayLsn, receiver, List.of(), false, version);
  }

  /** A standby whose own clock says that the last message came at that moment. */
  public static ServerState standbyOf(String upstream, Duration lastMessageAge, Instant messageAt) {
    HostPort from = ObservationScenario.replicationAddress(upstream);
    Receiver receiver =
        new Receiver("streaming", from.host(), from.port(), 1, lastMessageAge, messageAt);
    return state(true, "0/1000", receiver, List.of(), false, VERSION);
  }

  /** A standby whose receiver process has not got through to its upstream yet. */
  public static ServerState connectingStandby(String replayLsn) {
    return state(true, replayLsn, Receiver.connecting(), List.of(), false, VERSION);
  }

  /** A standby whose {@code primary_conninfo} was emptied. */
  public static ServerState detachedStandby(String replayLsn) {
    return state(true, replayLsn, null, List.of(), false, "", false, VERSION);
  }

  /** A primary whose commits wait for standbys. */
  public static ServerState synchronousPrimary(String lsn, String names, Sender... senders) {
    return state(false, lsn, null, List.of(senders), false, names, true, VERSION);
  }

  /** A standby without a WAL receiver. */
  public static ServerState disconnectedStandby(String replayLsn) {
    return state(true, replayLsn, null, List.of(), false, VERSION);
  }

  /** That state with a receiver that reports under that name. */
  public static ServerState withReceiverName(@Nullable String name, ServerState state) {
    return copyWith(state, name, state.senders(), state.recovery(), null);
  }

  public static ServerState withSenders(ServerState state, Sender... senders) {
    return copyWith(state, state.receiverName(), List.of(senders), state.recovery(), null);
  }

  public static ServerState withReplayProgress(ServerState state, ReplayProgress replayProgress) {
    return copyWith(state, state.receiverName(), state.senders(), replayProgress, null);
  }

  /** Returns a copy in which the given owners are exempt from synchronous commit. */
  public static ServerState withExemptions(ServerState state, String... owners) {
    return copyWith(state, null, state.senders(), null, List.of(owners));
  }

  private static ServerState copyWith(
      ServerState state,
      @Nullable String receiverName,
      List<Sender> senders,
      @Nullable ReplayProgress replayProgress,
      @Nullable List<String> exemptions) {
    return copyWith(state, receiverName, senders, replayProgress, exemptions, state.startedAt());
  }

  /** All other states share one start time, and so describe one server. */
  public static ServerState otherServer(ServerState state) {
    return copyWith(state, null, state.senders(), null, null, state.startedAt().plusSeconds(1));
  }

  private static ServerState copyWith(
      ServerState state,
      @Nullable String receiverName,
      List<Sender> senders,
      @Nullable ReplayProgress replayProgress,
      @Nullable List<String> exemptions,
      Instant startedAt) {
    return new ServerState(
        state.inRecovery(),
        state.timeline(),
        state.position(),
        state.replayed(),
        state.receiver(),
        senders,
        state.readOnly(),
        state.synchronousStandbyNames(),
        state.synchronousCommit(),
        state.replayPaused(),
        state.hasUpstream(),
        state.systemIdentifier(),
        state.versionNumber(),
        state.serverClock(),
        startedAt,
        state.roundTrip(),
        receiverName,
        replayProgress,
        exemptions,
        null);
  }

  public static Sender sender(String standby, String syncState, @Nullable Duration writeLag) {
    return new Sender(
        standby, "streaming", syncState, Lsn.ZERO, Lsn.ZERO, Lsn.ZERO, Lsn.ZERO, writeLag);
  }

  private static ServerState state(
      boolean inRecovery,
      String lsn,
      @Nullable Receiver receiver,
      List<Sender> senders,
      boolean readOnly,
      int version) {
    return state(inRecovery, lsn, receiver, senders, readOnly, "", true, version);
  }

  private static ServerState state(
      boolean inRecovery,
      String lsn,
      @Nullable Receiver receiver,
      List<Sender> senders,
      boolean readOnly,
      String synchronousStandbyNames,
      boolean hasUpstream,
      int version) {
    return new ServerState(
        inRecovery,
        1,
        Lsn.parse(lsn),
        Lsn.parse(lsn),
        receiver,
        senders,
        readOnly,
        synchronousStandbyNames,
        "on",
        false,
        hasUpstream,
        "7",
        version,
        Instant.EPOCH,
        Instant.EPOCH,
        Duration.ZERO,
        null,
        null,
        null,
        null);
  }
}
