package org.failoverdashboard.group.network;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;
import org.failoverdashboard.group.domain.Recent;

/**
 * Opens new connections to another member, as the tunnels of the next epoch will. Heartbeats use an
 * old connection, which a firewall change leaves open.
 */
public final class PortProbe {
  private static final Logger LOG = System.getLogger(PortProbe.class.getName());
  private static final Duration INTERVAL = Duration.ofSeconds(3);
  private static final Duration VALIDITY = Duration.ofSeconds(10);

  /** Fills a whole packet, as the response does. */
  private static final String PADDING = "x".repeat(2_000);

  private final MemberState shared;
  private final MemberKeys keys;
  private final int index;
  private final Recent<Boolean> responses;

  /**
   * @param index among the other members
   */
  public PortProbe(MemberState shared, MemberKeys keys, int index, Time time) {
    this.shared = shared;
    this.keys = keys;
    this.index = index;
    this.responses = new Recent<>(time);
  }

  public void run() {
    withoutResponse(INTERVAL).ifPresent(this::probe);
  }

  public Optional<String> problem(String ownName) {
    return withoutResponse(VALIDITY)
        .map(it ->
            "%s cannot open new connections to %s at %s; check the firewall and the MTU."
                .formatted(ownName, it.name(), it.address()));
  }

  private void probe(Member member) {
    try (Channel channel =
        Channel.request(keys, member.address(), member.keys(), Request.VIEW, PADDING)) {
      channel.response(JsonNode.class);
      responses.put(member.id(), true);
    } catch (IOException | GroupException e) {
      LOG.log(Level.DEBUG, "No response from " + member.name(), e);
    }
  }

  /** Missing heartbeats are reported by themselves. */
  private Optional<Member> withoutResponse(Duration within) {
    return shared.state().members().stream()
        .filter(it -> !it.id().equals(shared.id()))
        .skip(index)
        .findFirst()
        .filter(it ->
            shared.hasHeard(it.id(), MemberState.HEARTBEAT_TIMEOUT)
                && responses.get(it.id(), within).isEmpty());
  }
}
