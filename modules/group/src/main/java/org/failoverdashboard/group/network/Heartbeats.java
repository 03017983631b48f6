package org.failoverdashboard.group.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;
import org.failoverdashboard.group.domain.Recent;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges heartbeats. They also carry committed states, which so reach members that do not vote
 * in Raft yet.
 */
public final class Heartbeats {
  private static final Logger LOG = System.getLogger(Heartbeats.class.getName());
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

  /** After a restart, the heartbeats of the previous process expire much sooner. */
  private static final Duration DUPLICATE_TIMEOUT = Duration.ofSeconds(5);

  /**
   * @param state null if it is unchanged
   * @param relayed the heartbeats that the receiver misses
   * @param dismissal why the receiver must stop; usually null
   */
  record Update(
      Heartbeat heartbeat,
      @Nullable GroupState state,
      Map<String, Heartbeat> relayed,
      @Nullable String dismissal) {}

  private final MemberState shared;
  private final MemberKeys keys;
  private final Time time;
  private final Set<String> subscribed = ConcurrentHashMap.newKeySet();
  private final Recent<String> duplicates;
  private volatile boolean stopped;

  public Heartbeats(MemberState shared, MemberKeys keys, Time time) {
    this.shared = shared;
    this.keys = keys;
    this.time = time;
    this.duplicates = new Recent<>(time);
  }

  /**
   * Sends each change at once, until the connection fails or the member is removed.
   *
   * @param process of the receiver
   */
  public void send(Channel channel, String member, String process)
      throws IOException, InterruptedException {
    if (!shared.await(() -> !hearsAnotherProcess(member, process), DUPLICATE_TIMEOUT)) {
      dismissDuplicate(channel, shared.state().member(member).orElseThrow());
      return;
    }
    long sentRevision = 0;
    while (shared.state().member(member).isPresent() && !hearsAnotherProcess(member, process)) {
      Heartbeat heartbeat = shared.heartbeat();
      GroupState state = shared.state();
      channel.respond(
          new Update(
              heartbeat, state.revision() == sentRevision ? null : state, missedBy(member), null));
      sentRevision = state.revision();
      shared.await(() -> !shared.heartbeat().equals(heartbeat), INTERVAL);
    }
  }

  /** Describes the copies of members that have connected recently. */
  public Collection<String> duplicates() {
    return duplicates
        .getAll(shared.state().memberIds(), DUPLICATE_TIMEOUT.multipliedBy(2))
        .values();
  }

  private boolean hearsAnotherProcess(String member, String process) {
    return shared.hasHeard(member, MemberState.HEARTBEAT_TIMEOUT)
        && !shared.processOf(member).equals(process);
  }

  private void dismissDuplicate(Channel channel, Member member) throws IOException {
    String reason =
        "%s runs at %s, so its copy at %s is refused. Stop the copy, and delete its data directory."
            .formatted(member.name(), member.address(), channel.peerAddress());
    duplicates.put(member.id(), reason);
    channel.respond(new Update(shared.heartbeat(), null, Map.of(), reason));
  }

  private Map<String, Heartbeat> missedBy(String member) {
    Map<String, Heartbeat> missed = new HashMap<>(shared.view().heartbeats());
    Heartbeat receiver = missed.get(member);
    missed
        .keySet()
        .removeIf(it ->
            receiver == null
                || !receiver.misses(it)
                || it.equals(shared.id())
                || !shared.hasHeard(it, INTERVAL.multipliedBy(3)));
    return missed;
  }

  public void subscribeToNewMembers() {
    for (String member : shared.state().memberIds()) {
      if (!member.equals(shared.id()) && subscribed.add(member)) {
        Thread.ofPlatform().daemon().name("heartbeats").start(() -> subscribe(member));
      }
    }
  }

  public void stop() {
    stopped = true;
  }

  private void subscribe(String id) {
    String lastRefusal = "";
    for (Optional<Member> member = shared.state().member(id);
        member.isPresent() && !stopped;
        member = shared.state().member(id)) {
      try {
        time.sleep(INTERVAL);
        receive(member.get());
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "No heartbeat from " + member.get().name(), e);
      } catch (RuntimeException e) {
        String refusal = "No heartbeat from %s: %s".formatted(member.get().name(), e.getMessage());
        LOG.log(refusal.equals(lastRefusal) ? Level.DEBUG : Level.WARNING, refusal);
        lastRefusal = refusal;
      } catch (InterruptedException _) {
        return;
      }
    }
  }

  private void receive(Member member) throws IOException {
    try (Channel channel =
        Channel.request(
            keys, member.address(), member.keys(), Request.HEARTBEATS, shared.process())) {
      GroupState pending = null;
      for (Update update = channel.response(Update.class);
          !stopped && shared.state().member(member.id()).isPresent();
          update = channel.response(Update.class)) {
        channel.setTimeout(READ_TIMEOUT);
        if (update.dismissal() != null) {
          shared.dismiss(update.dismissal());
          return;
        }
        if (update.heartbeat().protocol() < Heartbeat.PROTOCOL) {
          throw new GroupException("Its release is older than 0.3.0. Upgrade it.");
        }
        update.relayed().forEach(shared::receiveRelayed);
        pending = update.state() == null ? pending : update.state();
        if (pending != null && store(pending)) {
          pending = null;
        }
        shared.receive(member.id(), update.heartbeat());
      }
    }
  }

  /** A full disk must not look like a broken network. The disk check reports it. */
  private boolean store(GroupState state) {
    try {
      shared.accept(state);
      return true;
    } catch (UncheckedIOException e) {
      LOG.log(Level.DEBUG, "Cannot store the state", e);
      return false;
    }
  }
}
