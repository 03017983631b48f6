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
  public static ServerState standbyOf(String upstream, String replayed) {
    return standbyOf(upstream, replayed, Duration.ZERO);
  }

  /** Streams from that node, from which the last message came that long ago. */
  public static ServerState standbyOf(String upstream, String replayed, Duration lastMessageAge) {
    return standbyOf(upstream, replayed, lastMessageAge, VERSION);
  }

  public static ServerState standbyOf(
      String upstream, String replayed, Duration lastMessageAge, int version) {
    HostPort from = ObservationScenario.replicationAddress(upstream);
    Receiver receiver =
        new Receiver("streaming", from.host(), from.port(), 1, lastMessageAge, null);
    return state(true, replayed, receiver, List.of(), false, version);
  }

  /** A standby whose own clock says that the last message came at that moment. */
  public static ServerState standbyOf(String upstream, Duration lastMessageAge, Instant messageAt) {
    HostPort from = ObservationScenario.replicationAddress(upstream);
    Receiver receiver =
        new Receiver("streaming", from.host(), from.port(), 1, lastMessageAge, messageAt);
    return state(true, "0/1000", receiver, List.of(), false, VERSION);
  }

  /** A standby whose receiver process has not got through to its upstream yet. */
  public static ServerState connectingStandby(String replayed) {
    return state(true, replayed, Receiver.connecting(), List.of(), false, VERSION);
  }

  /** A standby whose {@code primary_conninfo} was emptied. */
  public static ServerState detachedStandby(String replayed) {
    return state(true, replayed, null, List.of(), false, "", false, VERSION);
  }

  /** A primary whose commits wait for standbys. */
  public static ServerState synchronousPrimary(String lsn, String names, Sender... senders) {
    return state(false, lsn, null, List.of(senders), false, names, true, VERSION);
  }

  /** A standby without a WAL receiver. */
  public static ServerState disconnectedStandby(String replayed) {
    return state(true, replayed, null, List.of(), false, VERSION);
  }

  /** That state with a receiver that reports under that name. */
  public static ServerState reporting(@Nullable String name, ServerState state) {
    return told(state, name, state.senders(), state.recovery(), null);
  }

  public static ServerState sending(ServerState state, Sender... senders) {
    return told(state, state.receiverName(), List.of(senders), state.recovery(), null);
  }

  public static ServerState recovering(ServerState state, ReplayProgress replayProgress) {
    return told(state, state.receiverName(), state.senders(), replayProgress, null);
  }

  /** Returns a copy in which the given owners are exempt from synchronous commit. */
  public static ServerState exempting(ServerState state, String... owners) {
    return told(state, null, state.senders(), null, List.of(owners));
  }

  private static ServerState told(
      ServerState state,
      @Nullable String receiverName,
      List<Sender> senders,
      @Nullable ReplayProgress replayProgress,
      @Nullable List<String> exempt) {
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
        state.startedAt(),
        state.roundTrip(),
        receiverName,
        replayProgress,
        exempt,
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
