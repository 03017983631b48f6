package org.failoverdashboard.web.access;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.websocket.CloseReason;
import jakarta.websocket.CloseReason.CloseCodes;
import jakarta.websocket.Session;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.failoverdashboard.access.api.Identities;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Visible;
import org.failoverdashboard.web.access.Gate.Permission;
import org.failoverdashboard.web.security.RequestIdentity;
import org.failoverdashboard.web.security.Turnstile;

/**
 * Tracks and authorizes open WebSockets. A connection outlives its handshake, so permissions are
 * rechecked periodically and the connection is closed when they change.
 */
@ApplicationScoped
public class LiveSessions {
  private static final System.Logger LOG = System.getLogger(LiveSessions.class.getName());
  private static final Optional<AccessRule> TO_WATCH = Operations.webSocket("/ws/v1/live");
  private static final CloseReason NOTHING_TO_SEE =
      new CloseReason(
          CloseCodes.VIOLATED_POLICY, "Your session has ended or your permissions have changed");
  private static final CloseReason SPOKE =
      new CloseReason(CloseCodes.VIOLATED_POLICY, "This WebSocket does not accept messages");
  private static final CloseReason TOO_MANY =
      new CloseReason(CloseCodes.TRY_AGAIN_LATER, "You have too many open WebSockets");

  private record Open(Session session, Identity who, Visible visible) {}

  private final Map<String, Open> open = new ConcurrentHashMap<>();
  private Identities identities;
  private Turnstile turnstile;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected LiveSessions() {}

  /**
   * @param mostOfOne the maximum connections per user or key on this instance; 0 for no limit
   */
  @Inject
  public LiveSessions(
      Identities identities,
      @ConfigProperty(name = "failover.limits.websockets-per-person", defaultValue = "1000")
          int mostOfOne) {
    this.identities = identities;
    this.turnstile =
        new Turnstile(Integer.MAX_VALUE, mostOfOne == 0 ? Integer.MAX_VALUE : mostOfOne);
  }

  /**
   * Returns the clusters that a new connection may see. Closes it and returns empty if it is not
   * authorized or exceeds the limit.
   */
  public Optional<Visible> admit(Session session) {
    Optional<Identity> who = RequestIdentity.behind(session.getUserPrincipal());
    Optional<Visible> visible = who.flatMap(this::sees);
    if (visible.isEmpty()) {
      close(session, NOTHING_TO_SEE);
      return visible;
    }
    if (!turnstile.enter(who.get().principal())) {
      close(session, TOO_MANY);
      return Optional.empty();
    }
    open.put(session.getId(), new Open(session, who.get(), visible.get()));
    return visible;
  }

  public void left(Session session) {
    Open gone = open.remove(session.getId());
    if (gone != null) {
      turnstile.leave(gone.who().principal());
    }
  }

  /** Closes a connection whose client sent a message. */
  public void spoke(Session session) {
    close(session, SPOKE);
  }

  /** Returns the ids of user sessions with an open connection. */
  Set<UUID> people() {
    return open.values().stream()
        .flatMap(each -> Optional.ofNullable(each.who().session()).stream())
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Closes connections whose session or key is no longer valid, or whose visible clusters have
   * changed. Call it every second.
   */
  public void askAgain() {
    for (Open each : open.values()) {
      if (!sees(each.who()).equals(Optional.of(each.visible()))) {
        close(each.session(), NOTHING_TO_SEE);
      }
    }
  }

  private Optional<Visible> sees(Identity who) {
    return identities
        .still(who)
        .filter(now -> Gate.verdict(now, TO_WATCH, null) == Permission.ALLOWED)
        .map(now -> now.seesBy(Operations.SEE));
  }

  private void close(Session session, CloseReason reason) {
    left(session);
    try {
      session.close(reason);
    } catch (IOException | IllegalStateException gone) {
      LOG.log(System.Logger.Level.DEBUG, "The WebSocket was already closed", gone);
    }
  }
}
