package org.failoverdashboard.monitoring;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.ServerState.Receiver;
import org.failoverdashboard.monitoring.api.observations.ServerState.Sender;
import org.jspecify.annotations.Nullable;

/** Creates server states for tests, with a round trip of zero. */
public final class ServerStates {

  private ServerStates() {}

  public static ServerState primary(String lsn, Sender... senders) {
    return state(false, Lsn.parse(lsn), it -> it.senders = List.of(senders));
  }

  public static ServerState readOnlyPrimary(String lsn) {
    return state(false, Lsn.parse(lsn), it -> it.readOnly = true);
  }

  /** Streams from that node, from which a message has just arrived. */
  public static ServerState standbyOf(String upstream, String replayLsn) {
    return standbyOf(upstream, replayLsn, Duration.ZERO);
  }

  /** Streams from that node, from which the last message came that long ago. */
  public static ServerState standbyOf(String upstream, String replayLsn, Duration lastMessageAge) {
    return standbyOf(upstream, replayLsn, lastMessageAge, new Draft().version);
  }

  public static ServerState standbyOf(
      String upstream, String replayLsn, Duration lastMessageAge, int version) {
    HostPort from = ObservationScenario.replicationAddress(upstream);
    Receiver receiver =
        new Receiver("streaming", from.host(), from.port(), 1, lastMessageAge, null);
    return state(
        true,
        Lsn.parse(replayLsn),
        it -> {
          it.receiver = receiver;
          it.version = version;
        });
  }

  /** A standby whose own clock says that the last message came at that moment. */
  public static ServerState standbyOf(String upstream, Duration lastMessageAge, Instant messageAt) {
    HostPort from = ObservationScenario.replicationAddress(upstream);
    Receiver receiver =
        new Receiver("streaming", from.host(), from.port(), 1, lastMessageAge, messageAt);
    return state(true, Lsn.parse("0/1000"), it -> it.receiver = receiver);
  }

  /** A standby whose receiver process has not got through to its upstream yet. */
  public static ServerState connectingStandby(String replayLsn) {
    return state(true, Lsn.parse(replayLsn), it -> it.receiver = Receiver.connecting());
  }

  /** A standby whose {@code primary_conninfo} was emptied. */
  public static ServerState detachedStandby(String replayLsn) {
    return state(true, Lsn.parse(replayLsn), it -> it.hasUpstream = false);
  }

  /** A primary whose commits wait for standbys. */
  public static ServerState synchronousPrimary(String lsn, String names, Sender... senders) {
    return state(
        false,
        Lsn.parse(lsn),
        it -> {
          it.senders = List.of(senders);
          it.standbyNames = names;
        });
  }

  /** A standby without a WAL receiver. */
  public static ServerState disconnectedStandby(String replayLsn) {
    return state(true, Lsn.parse(replayLsn), _ -> {});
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

  public static ServerState state(boolean inRecovery, Lsn position, Consumer<Draft> changes) {
    Draft it = new Draft();
    changes.accept(it);
    return new ServerState(
        inRecovery,
        it.timeline,
        position,
        it.replayed == null ? position : it.replayed,
        it.receiver,
        it.senders,
        it.readOnly,
        it.standbyNames,
        "on",
        it.replayPaused,
        it.hasUpstream,
        it.systemIdentifier,
        it.version,
        it.serverClock,
        it.startedAt,
        it.roundTrip,
        it.receiverName,
        it.recovery,
        null,
        null,
        it.startPosition);
  }

  /** The values of a state that a test can change. */
  public static final class Draft {
    public int timeline = 1;
    public @Nullable Lsn replayed;
    public @Nullable Receiver receiver;
    public List<Sender> senders = List.of();
    public boolean readOnly;
    public String standbyNames = "";
    public boolean replayPaused;
    public boolean hasUpstream = true;
    public String systemIdentifier = "7";
    public int version = 180_006;
    public Instant serverClock = Instant.EPOCH;
    public Instant startedAt = Instant.EPOCH;
    public Duration roundTrip = Duration.ZERO;
    public @Nullable String receiverName;
    public @Nullable ReplayProgress recovery;
    public @Nullable Lsn startPosition;
  }
}
