package org.failoverdashboard.group.network;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges heartbeats. They also carry committed states, which so reach members that do not vote
 * in Raft yet.
 */
public final class Heartbeats {
  private static final Logger LOG = System.getLogger(Heartbeats.class.getName());
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

  /**
   * @param state null if it is unchanged
   */
  record Update(Heartbeat heartbeat, @Nullable GroupState state) {}

  private final MemberState shared;
  private final MemberKeys keys;
  private final Time time;
  private final Set<String> subscribed = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  public Heartbeats(MemberState shared, MemberKeys keys, Time time) {
    this.shared = shared;
    this.keys = keys;
    this.time = time;
  }

  /** Sends each change at once, until the connection fails or the member is removed. */
  public void send(Channel channel, String member) throws IOException, InterruptedException {
    long sentRevision = 0;
    while (shared.state().member(member).isPresent()) {
      Heartbeat heartbeat = shared.heartbeat();
      GroupState state = shared.state();
      channel.respond(new Update(heartbeat, state.revision() == sentRevision ? null : state));
      sentRevision = state.revision();
      shared.await(() -> !shared.heartbeat().equals(heartbeat), INTERVAL);
    }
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
        Channel.request(keys, member.address(), member.keys(), Request.HEARTBEATS, "")) {
      channel.setTimeout(READ_TIMEOUT);
      for (Update update = channel.response(Update.class);
          !stopped && shared.state().member(member.id()).isPresent();
          update = channel.response(Update.class)) {
        if (update.state() != null) {
          shared.accept(update.state());
        }
        shared.receive(member.id(), update.heartbeat());
      }
    }
  }
}
