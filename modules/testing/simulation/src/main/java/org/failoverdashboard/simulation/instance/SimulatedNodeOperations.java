package org.failoverdashboard.simulation.instance;

import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.ReplayRules;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.PromotionTimeoutException;
import org.failoverdashboard.core.plan.ReplayPendingException;
import org.failoverdashboard.core.supervise.ObservedNodeState;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.failoverdashboard.simulation.postgres.RecoveryReading;
import org.failoverdashboard.simulation.postgres.ServerSession;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.postgres.SynchronousNames;

/**
 * Implements node operations on simulated servers, mirroring the production SQL statement by
 * statement.
 *
 * @param effects is notified when a server applies an operation
 */
record SimulatedNodeOperations(
    SimulatedProcess process,
    Connections connections,
    ObservedNodeState observedState,
    InstanceEnvironment.Effects effects,
    DisabledSafeguard disabledSafeguard)
    implements NodeOperations {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(3);
  private static final Duration RELOAD_INTERVAL = Duration.ofMillis(20);
  private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration PAUSED_TIMEOUT = Duration.ofMillis(500);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(3);

  /** A server's name is all that a connection string holds here. */
  private static final String HOST_PREFIX = "host=";

  @Override
  public Upstream upstream(Node standby) throws NodeOperationException {
    return query(standby, SimulatedNodeOperations::upstream);
  }

  private static Upstream upstream(SimulatedServer server) {
    String name = server.settings().upstream();
    return new Upstream(name.isEmpty() ? "" : HOST_PREFIX + name, server.systemIdentifier());
  }

  @Override
  public StandbyPosition detach(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    if (disabledSafeguard == DisabledSafeguard.DETACH_SKIPPED) {
      RecoveryReading reading = readStandby(standby);
      return new StandbyPosition(
          standby, reading.walEnd(), reading.fileTimeline(), reading.paused());
    }
    query(standby, server -> setUpstream(FailoverStep.DETACH, server, ""));
    long startNanos = process.time().nanoTime();
    RecoveryReading reading;
    do {
      reading = readStandby(standby);
    } while ((reading.receiver() != null
            || toPosition(standby, reading).extent() == StandbyPosition.Extent.REPLAYING)
        && awaitNextPoll(startNanos, reading.paused() ? PAUSED_TIMEOUT : timeout));
    if (reading.receiver() != null && reading.streamTimeline() == 0) {
      throw new NodeOperationException(false, standby.name() + " still receives WAL");
    }
    return toPosition(standby, reading);
  }

  private RecoveryReading readStandby(Node standby) throws NodeOperationException {
    RecoveryReading reading = query(standby, RecoveryReading::of);
    if (!reading.inRecovery()) {
      throw new NodeOperationException(false, standby.name() + " is not a standby any more");
    }
    return reading;
  }

  private StandbyPosition toPosition(Node standby, RecoveryReading reading) {
    return disabledSafeguard.applyTo(StandbyPositions.of(standby, reading, observedState));
  }

  /** Returns false after the timeout. As in production, the pause grows with the wait. */
  private boolean awaitNextPoll(long startNanos, Duration timeout) throws InterruptedException {
    if (hasWaited(startNanos, timeout)) {
      return false;
    }
    long pauseNanos =
        Math.clamp(
            (process.time().nanoTime() - startNanos) / 20,
            POLL_INTERVAL.toNanos(),
            MAX_POLL_INTERVAL.toNanos());
    process.time().sleep(Duration.ofNanos(pauseNanos));
    return true;
  }

  private boolean hasWaited(long startNanos, Duration duration) {
    return process.time().nanoTime() - startNanos >= duration.toNanos();
  }

  @Override
  public StandbyPosition awaitReplay(StandbyPosition before, boolean endConflicts, Duration timeout)
      throws NodeOperationException, InterruptedException {
    long startNanos = process.time().nanoTime();
    StandbyPosition position;
    do {
      position = toPosition(before.node(), readStandby(before.node()));
    } while ((position.extent() == StandbyPosition.Extent.REPLAYING
            || !ReplayRules.isReady(position))
        && awaitNextPoll(startNanos, timeout));
    return position;
  }

  @Override
  public StandbyPosition awaitPromotable(StandbyPosition detachPosition, Duration timeout) {
    return detachPosition;
  }

  @Override
  public Promoted promote(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return promote(standby, Lsn.ZERO, timeout);
  }

  @Override
  public Promoted promote(Node standby, Lsn requiredPosition, Duration timeout)
      throws NodeOperationException, InterruptedException {
    boolean sent = query(standby, server -> requestPromotion(server, requiredPosition));
    long startNanos = process.time().nanoTime();
    RecoveryReading reading = query(standby, SimulatedNodeOperations::readPromotion);
    Lsn start = reading.replayed();
    while (reading.inRecovery()) {
      if ((!sent && reading.walEnd().compareTo(requiredPosition) >= 0)
          || (hasWaited(startNanos, PROGRESS_INTERVAL)
              && reading.replayed().compareTo(start) > 0)) {
        throw new ReplayPendingException(
            standby, reading.walEnd().max(requiredPosition).bytesAheadOf(reading.replayed()));
      }
      if (!awaitNextPoll(startNanos, timeout)) {
        throw new PromotionTimeoutException(
            standby.name() + (sent ? " is still in recovery" : " has lost WAL: not promoted"));
      }
      reading = query(standby, SimulatedNodeOperations::readPromotion);
    }
    return new Promoted(reading.fileTimeline(), reading.walEnd());
  }

  /** Returns false if the standby shows too little WAL. */
  private boolean requestPromotion(SimulatedServer server, Lsn requiredPosition)
      throws NodeException {
    boolean detached =
        server.settings().upstream().isEmpty()
            || disabledSafeguard == DisabledSafeguard.DETACH_SKIPPED;
    if (server.standby() && !detached) {
      throw new NodeException(FailureKind.ERROR, "it has an upstream again: not promoted");
    }
    if (server.standby()
        && RecoveryReading.of(server).walEnd().compareTo(requiredPosition) < 0
        && disabledSafeguard != DisabledSafeguard.POSITIONS_INVENTED) {
      return false;
    }
    effects.taken(FailoverStep.PROMOTE, server);
    server.promote(process.name());
    return true;
  }

  private static RecoveryReading readPromotion(SimulatedServer server) {
    if (!server.standby()) {
      server.settings().lower();
    }
    return RecoveryReading.of(server);
  }

  @Override
  public WriteDurability verifyWrite(Node primary, boolean standbys, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return withSession(primary, timeout, session -> verifyWrites(session, standbys, timeout));
  }

  private WriteDurability verifyWrites(ServerSession session, boolean standbys, Duration timeout)
      throws NodeException, InterruptedException {
    session.call(timeout, server -> recordStep(FailoverStep.PROVE, server));
    if (standbys) {
      session.commit("proof", timeout);
      return WriteDurability.ACKNOWLEDGED;
    }
    boolean waitsForStandbys = session.call(timeout, server -> server.commitLocally("local proof"));
    return waitsForStandbys ? WriteDurability.LOCAL : WriteDurability.ACKNOWLEDGED;
  }

  @Override
  public void repoint(Node standby, String upstream, Node primary, int after, Duration timeout)
      throws NodeOperationException, InterruptedException {
    if (upstream.isEmpty()) {
      throw new NodeOperationException(false, standby.name() + " had no primary_conninfo to go by");
    }
    query(standby, server -> setUpstream(FailoverStep.REPOINT, server, primary.name()));
    long startNanos = process.time().nanoTime();
    Lsn replayed = null;
    while (!hasWaited(startNanos, timeout)) {
      if (query(standby, server -> isStreaming(server, after))) {
        return;
      }
      RecoveryReading reading = readStandby(standby);
      if (hasWaited(startNanos, PROGRESS_INTERVAL)
          && replayed != null
          && reading.replayed().compareTo(replayed) > 0
          && (reading.receiver() == null || hasWaited(startNanos, timeout.dividedBy(2)))) {
        throw new ReplayPendingException(
            standby, reading.walEnd().bytesAheadOf(reading.replayed()));
      }
      replayed = reading.replayed();
      process.time().sleep(RELOAD_INTERVAL);
    }
    throw new NodeOperationException(false, standby.name() + " does not stream");
  }

  private static boolean isStreaming(SimulatedServer server, int after) {
    boolean streaming = RecoveryReading.of(server).streamTimeline() > after;
    if (!streaming) {
      server.receiver().reloaded();
    }
    return streaming;
  }

  @Override
  public int fence(Node node) throws NodeOperationException {
    return query(
        node,
        server -> {
          effects.fenced(server);
          if (disabledSafeguard == DisabledSafeguard.FENCE_SKIPPED) {
            return 0;
          }
          server.settings().fence(disabledSafeguard != DisabledSafeguard.FENCE_FOR_THE_OBEDIENT);
          return server.commits().discardAll();
        });
  }

  @Override
  public boolean fenceInRecovery(Node standby) throws NodeOperationException {
    fence(standby);
    return query(standby, SimulatedServer::standby);
  }

  @Override
  public void unfence(Node node) throws NodeOperationException {
    query(
        node,
        server -> {
          effects.taken(FailoverStep.UNFENCE, server);
          server.settings().lower();
          return true;
        });
  }

  @Override
  public Lsn quiesce(Node primary, long term, Duration timeout) throws NodeOperationException {
    return query(
        primary,
        server -> {
          effects.taken(FailoverStep.QUIESCE, server);
          if (disabledSafeguard != DisabledSafeguard.QUIESCE_SKIPPED) {
            server.settings().quiesce(term);
            server.commits().discardAll();
          }
          return server.writeOnItsOwn("quiesced");
        });
  }

  @Override
  public int endSenders(Node primary, Collection<String> receivers) throws NodeOperationException {
    return query(primary, server -> server.senders().terminate(receivers));
  }

  @Override
  public int freeConnections(Node primary, int needed) throws NodeOperationException {
    return query(primary, server -> server.commits().freeConnections(needed));
  }

  @Override
  public Lsn catchUp(Node standby, Lsn position, Duration timeout)
      throws NodeOperationException, InterruptedException {
    long startNanos = process.time().nanoTime();
    Lsn received;
    do {
      received =
          Objects.requireNonNullElse(query(standby, RecoveryReading::of).received(), Lsn.ZERO);
    } while (received.compareTo(position) < 0 && awaitNextPoll(startNanos, timeout));
    return received;
  }

  @Override
  public WalStatus walStatus(Node node) throws NodeOperationException {
    RecoveryReading reading = query(node, RecoveryReading::of);
    return new WalStatus(reading.walEnd(), reading.replayed(), 1 << 20, false);
  }

  @Override
  public boolean attach(Node standby, String upstream, Node source) throws NodeOperationException {
    return query(standby, server -> setUpstream(FailoverStep.REPOINT, server, source.name()));
  }

  @Override
  public boolean awaitStream(
      Node standby, Node source, Lsn position, boolean endConflicts, Duration timeout)
      throws NodeOperationException, InterruptedException {
    long startNanos = process.time().nanoTime();
    while (!query(standby, server -> hasStreamed(server, source, position))) {
      if (process.time().nanoTime() - startNanos >= timeout.toNanos()) {
        return false;
      }
      process.time().sleep(RELOAD_INTERVAL);
    }
    return true;
  }

  private static boolean hasStreamed(SimulatedServer server, Node source, Lsn position) {
    ServerState.Receiver receiver = server.receiver().view();
    return isStreaming(server, 0)
        && receiver != null
        && source.name().equals(receiver.host())
        && server.position().compareTo(position) >= 0;
  }

  @Override
  public void release(Node primary, long term) throws NodeOperationException {
    query(
        primary,
        server -> {
          effects.taken(FailoverStep.RELEASE, server);
          if (server.settings().quiescedIn(term)) {
            server.settings().lower();
          }
          return true;
        });
  }

  /** No operator of any world orders that. */
  @Override
  public void setSynchronousStandbys(Node primary, String before, String names) {
    throw new UnsupportedOperationException("for whom commits wait is not changed in a world");
  }

  @Override
  public void reattach(Node standby, String upstream) throws NodeOperationException {
    query(
        standby,
        server -> setUpstream(FailoverStep.RESTORE, server, upstream.replace(HOST_PREFIX, "")));
  }

  @Override
  public Optional<Lsn> setManagedStandbys(
      Node node, ServerState observed, String names, Authorization authorization)
      throws NodeOperationException {
    int session =
        query(
            node,
            server -> {
              String now = server.settings().synchronous().setting();
              if (server.standby() != observed.inRecovery()
                  || !(now.equals(observed.synchronousStandbyNames()) || now.equals(names))) {
                throw new NodeException(FailureKind.ERROR, "its role or setting has changed");
              }
              return server.openSettingSession();
            });
    authorization.require();
    Lsn position =
        query(node, server -> server.setSynchronous(session, SynchronousNames.managed(names)));
    return observed.inRecovery() || names.isEmpty() ? Optional.empty() : Optional.of(position);
  }

  private boolean setUpstream(FailoverStep step, SimulatedServer server, String upstream) {
    effects.taken(step, server);
    server.settings().upstream(upstream);
    server.receiver().reloaded();
    return true;
  }

  private boolean recordStep(FailoverStep step, SimulatedServer server) {
    effects.taken(step, server);
    return true;
  }

  /** A driver that is interrupted in a read gives its connection up. */
  private <T> T query(Node node, ServerSession.Statement<T> statement)
      throws NodeOperationException {
    try {
      return withSession(node, QUERY_TIMEOUT, session -> session.call(QUERY_TIMEOUT, statement));
    } catch (InterruptedException interrupted) {
      process.interruptAgain();
      throw new NodeOperationException(false, node.name() + ": interrupted");
    }
  }

  private <T> T withSession(Node node, Duration timeout, Connections.Work<T> work)
      throws NodeOperationException, InterruptedException {
    try {
      return connections.withSession(node, timeout, work);
    } catch (NodeException failure) {
      throw new NodeOperationException(
          observedState.isDown(node), node.name() + ": " + failure.detail());
    }
  }
}
