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
  private static final Duration SILENCE = Duration.ofMinutes(1);
  private static final int MOST_REMEMBERED = 10_000;

  private record RejectionKey(Rejection.Kind kind, String name, String address) {}

  private UserService userService;
  private Event<Rejection> counted;
  private Event<DomainEvent> happened;
  private IdGenerator idGenerator;
  private Time time;
  private Cache<RejectionKey, Boolean> told;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected AuthenticationEvents() {}

  @Inject
  public AuthenticationEvents(
      UserService userService,
      Event<Rejection> counted,
      Event<DomainEvent> happened,
      IdGenerator idGenerator,
      Time time) {
    this.userService = userService;
    this.counted = counted;
    this.happened = happened;
    this.idGenerator = idGenerator;
    this.time = time;
    this.told =
        Caffeine.newBuilder()
            .maximumSize(MOST_REMEMBERED)
            .expireAfterWrite(SILENCE)
            .ticker(time::nanoTime)
            .build();
  }

  public void signedIn(Identity person, String address) {
    record(
        "access.session.begun",
        person.actor(),
        person.name() + " signed in from " + address,
        Map.of("person", person.name(), "address", address));
  }

  void wrongPassword(String user, String address) {
    record(
        "access.password.wrong",
        Actor.person(known(user)),
        "Wrong name or password from " + address,
        Map.of("address", address));
  }

  /** Records an attempt that was blocked without checking the password. */
  void lockedOut(String user, String address) {
    String reason = "Blocked a sign-in from " + address + " after too many failed attempts";
    rejected(new Rejection(Rejection.Kind.LOCKED_OUT, known(user), address, reason));
  }

  /**
   * Counts a rejection in the metrics. To prevent flooding, at most one event per minute is
   * recorded for each kind, name and address.
   */
  void rejected(Rejection rejection) {
    counted.fire(rejection);
    RejectionKey now = new RejectionKey(rejection.kind(), rejection.name(), rejection.address());
    if (told.asMap().putIfAbsent(now, true) == null) {
      record(
          rejection.kind().event(),
          Actor.person(rejection.name()),
          rejection.reason(),
          Map.of("address", rejection.address()));
    }
  }

  /** Records an event in the {@code access} stream. */
  public void record(String type, Actor who, String summary, Map<String, Object> payload) {
    happened.fire(
        new DomainEvent(
            idGenerator.next(), "access", type, time.now(), who, null, summary, payload));
  }

  /**
   * Unknown names are not recorded, because users sometimes type a password into the name field.
   */
  private String known(String user) {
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

      private final String event;

      Kind(String event) {
        this.event = event;
      }

      /** Returns the audit event type. */
      String event() {
        return event;
      }
    }
  }
}
