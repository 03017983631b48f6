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
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.IdentityResolver;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.web.access.Authorizer.AccessDecision;
import org.failoverdashboard.web.security.ConcurrencyLimiter;
import org.failoverdashboard.web.security.RequestIdentity;

/**
 * Tracks and authorizes open WebSockets. A connection outlives its handshake, so permissions are
 * rechecked periodically and the connection is closed when they change.
 */
@ApplicationScoped
public class WebSocketAuthorizer {
  private static final System.Logger LOG = System.getLogger(WebSocketAuthorizer.class.getName());
  private static final Optional<AccessRule> LIVE_FEED_RULE =
      PermissionTable.webSocket("/ws/v1/live");
  private static final CloseReason ACCESS_ENDED =
      new CloseReason(
          CloseCodes.VIOLATED_POLICY, "Your session has ended or your permissions have changed");
  private static final CloseReason UNEXPECTED_MESSAGE =
      new CloseReason(CloseCodes.VIOLATED_POLICY, "This WebSocket does not accept messages");
  private static final CloseReason TOO_MANY_CONNECTIONS =
      new CloseReason(CloseCodes.TRY_AGAIN_LATER, "You have too many open WebSockets");

  private record Open(Session session, Identity who, VisibleClusters visible) {}

  private final Map<String, Open> openSessions = new ConcurrentHashMap<>();
  private IdentityResolver identityResolver;
  private ConcurrencyLimiter concurrencyLimiter;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected WebSocketAuthorizer() {}

  /**
   * @param maxPerUser the maximum connections per user or key on this instance; 0 for no limit
   */
  @Inject
  public WebSocketAuthorizer(
      IdentityResolver identityResolver,
      @Setting.Value(Setting.LIMITS_WEBSOCKETS_PER_USER) int maxPerUser) {
    this.identityResolver = identityResolver;
    this.concurrencyLimiter =
        new ConcurrencyLimiter(Integer.MAX_VALUE, maxPerUser == 0 ? Integer.MAX_VALUE : maxPerUser);
  }

  /**
   * Returns the clusters that a new connection may see. Closes it and returns empty if it is not
   * authorized or exceeds the limit.
   */
  public Optional<VisibleClusters> admit(Session session) {
    Optional<Identity> identity = RequestIdentity.fromPrincipal(session.getUserPrincipal());
    Optional<VisibleClusters> visible = identity.flatMap(this::visibleClusters);
    if (visible.isEmpty()) {
      closeSession(session, ACCESS_ENDED);
      return visible;
    }
    if (!concurrencyLimiter.tryAcquire(identity.get().principal())) {
      closeSession(session, TOO_MANY_CONNECTIONS);
      return Optional.empty();
    }
    openSessions.put(session.getId(), new Open(session, identity.get(), visible.get()));
    return visible;
  }

  public void remove(Session session) {
    Open removedSession = openSessions.remove(session.getId());
    if (removedSession != null) {
      concurrencyLimiter.release(removedSession.who().principal());
    }
  }

  /** Closes a connection whose client sent a message. */
  public void rejectMessage(Session session) {
    closeSession(session, UNEXPECTED_MESSAGE);
  }

  /** Returns the ids of user sessions with an open connection. */
  Set<UUID> userSessionIds() {
    return openSessions.values().stream()
        .flatMap(connection -> Optional.ofNullable(connection.who().session()).stream())
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Closes connections whose session or key is no longer valid, or whose visible clusters have
   * changed. Call it every second.
   */
  public void revalidate() {
    for (Open connection : openSessions.values()) {
      if (!visibleClusters(connection.who()).equals(Optional.of(connection.visible()))) {
        closeSession(connection.session(), ACCESS_ENDED);
      }
    }
  }

  private Optional<VisibleClusters> visibleClusters(Identity identity) {
    return identityResolver
        .revalidate(identity)
        .filter(now -> Authorizer.decide(now, LIVE_FEED_RULE, null) == AccessDecision.ALLOWED)
        .map(now -> now.clustersWithAnyRole(PermissionTable.VIEW_ROLES));
  }

  private void closeSession(Session session, CloseReason reason) {
    remove(session);
    try {
      session.close(reason);
    } catch (IOException | IllegalStateException failure) {
      LOG.log(System.Logger.Level.DEBUG, "The WebSocket was already closed", failure);
    }
  }
}
