package org.failoverdashboard.web.security;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Map;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.User;
import org.failoverdashboard.access.api.UserService;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;

/** Records sign-ins and authentication failures as audit events. */
@ApplicationScoped
public class AuthenticationEvents {
  private static final Duration SUPPRESSION_WINDOW = Duration.ofMinutes(1);
  private static final int MAX_CACHE_SIZE = 10_000;

  private record RejectionKey(Rejection.Kind kind, String name, String address) {}

  private UserService userService;
  private Event<Rejection> rejections;
  private Event<DomainEvent> domainEvents;
  private IdGenerator idGenerator;
  private Time time;
  private Cache<RejectionKey, Boolean> recentRejections;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected AuthenticationEvents() {}

  @Inject
  public AuthenticationEvents(
      UserService userService,
      Event<Rejection> rejections,
      Event<DomainEvent> domainEvents,
      IdGenerator idGenerator,
      Time time) {
    this.userService = userService;
    this.rejections = rejections;
    this.domainEvents = domainEvents;
    this.idGenerator = idGenerator;
    this.time = time;
    this.recentRejections =
        Caffeine.newBuilder()
            .maximumSize(MAX_CACHE_SIZE)
            .expireAfterWrite(SUPPRESSION_WINDOW)
            .ticker(time::nanoTime)
            .build();
  }

  public void signedIn(Identity identity, String address) {
    record(
        "access.session.begun",
        identity.actor(),
        identity.name() + " signed in from " + address,
        Map.of("person", identity.name(), "address", address));
  }

  void wrongPassword(String user, String address) {
    record(
        "access.password.wrong",
        Actor.user(nameOrUnknown(user)),
        "Wrong name or password from " + address,
        Map.of("address", address));
  }

  /** Records an attempt that was blocked without checking the password. */
  void recordLockout(String user, String address) {
    String reason = "Blocked a sign-in from " + address + " after too many failed attempts";
    rejected(new Rejection(Rejection.Kind.LOCKED_OUT, nameOrUnknown(user), address, reason));
  }

  /**
   * Counts a rejection in the metrics. To prevent flooding, at most one event per minute is
   * recorded for each kind, name and address.
   */
  void rejected(Rejection rejection) {
    rejections.fire(rejection);
    RejectionKey now = new RejectionKey(rejection.kind(), rejection.name(), rejection.address());
    if (recentRejections.asMap().putIfAbsent(now, true) == null) {
      record(
          rejection.kind().eventType(),
          Actor.user(rejection.name()),
          rejection.reason(),
          Map.of("address", rejection.address()));
    }
  }

  /** Records an event in the {@code access} stream. */
  public void record(String type, Actor actor, String summary, Map<String, Object> payload) {
    domainEvents.fire(
        new DomainEvent(
            idGenerator.next(), "access", type, time.now(), actor, null, summary, payload));
  }

  /**
   * Unknown names are not recorded, because users sometimes type a password into the name field.
   */
  private String nameOrUnknown(String user) {
    return userService.find(user).map(User::name).orElse(Rejection.UNKNOWN_USER);
  }

  /**
   * A rejected unauthenticated request.
   *
   * @param name the claimed username, or {@value #UNKNOWN_USER} if there is no such user
   * @param reason a readable description
   */
  public record Rejection(Kind kind, String name, String address, String reason) {
    static final String UNKNOWN_USER = "unknown";

    /** The cause of a rejection. */
    public enum Kind {
      /** Too many failed attempts; the password was not checked. */
      LOCKED_OUT("access.password.locked-out"),
      /** An invalid, expired or revoked token or API key. */
      INVALID_TOKEN("access.token.refused"),
      /** A cross-site request. */
      CROSS_ORIGIN("access.origin.foreign");

      private final String eventType;

      Kind(String eventType) {
        this.eventType = eventType;
      }

      /** Returns the audit event type. */
      String eventType() {
        return eventType;
      }
    }
  }
}
