package org.failoverdashboard.web.security;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Map;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.People;
import org.failoverdashboard.access.api.Person;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;

/** Remembers as events who began a session, and who was not let in. */
@ApplicationScoped
public class AccessEvents {
  private static final Duration SILENCE = Duration.ofMinutes(1);
  private static final int MOST_REMEMBERED = 10_000;

  private record Told(Rejection.Kind kind, String name, String address) {}

  private People people;
  private Event<Rejection> counted;
  private Event<DomainEvent> happened;
  private Ids ids;
  private Time time;
  private Cache<Told, Boolean> told;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected AccessEvents() {}

  @Inject
  public AccessEvents(
      People people, Event<Rejection> counted, Event<DomainEvent> happened, Ids ids, Time time) {
    this.people = people;
    this.counted = counted;
    this.happened = happened;
    this.ids = ids;
    this.time = time;
    this.told =
        Caffeine.newBuilder()
            .maximumSize(MOST_REMEMBERED)
            .expireAfterWrite(SILENCE)
            .ticker(time::nanoTime)
            .build();
  }

  public void signedIn(Identity person, String address) {
    tell(
        "access.session.begun",
        person.actor(),
        person.name() + " signed in from " + address,
        Map.of("person", person.name(), "address", address));
  }

  void wrongPassword(String user, String address) {
    tell(
        "access.password.wrong",
        Actor.person(known(user)),
        "Wrong name or password from " + address,
        Map.of("address", address));
  }

  /** One more password after too many wrong ones, which was not even looked at. */
  void lockedOut(String user, String address) {
    String reason = "Another password from " + address + " after too many wrong ones";
    rejected(new Rejection(Rejection.Kind.LOCKED_OUT, known(user), address, reason));
  }

  /**
   * Metrics count each; history is told once a minute of each kind, name and address, since anybody
   * can be refused as often as they like.
   */
  void rejected(Rejection rejection) {
    counted.fire(rejection);
    Told now = new Told(rejection.kind(), rejection.name(), rejection.address());
    if (told.asMap().putIfAbsent(now, true) == null) {
      tell(
          rejection.kind().event(),
          Actor.person(rejection.name()),
          rejection.reason(),
          Map.of("address", rejection.address()));
    }
  }

  /** Any event of the subject {@code access}. */
  public void tell(String type, Actor who, String summary, Map<String, Object> payload) {
    happened.fire(
        new DomainEvent(ids.next(), "access", type, time.now(), who, null, summary, payload));
  }

  /** A name that nobody has is not kept: people type passwords into the wrong field. */
  private String known(String user) {
    return people.find(user).map(Person::name).orElse(Rejection.NOBODY);
  }

  /**
   * Somebody was refused of whom it is not known who they are.
   *
   * @param name of the person whom they said to be; {@value #NOBODY} where that is nobody
   * @param reason a sentence for people
   */
  public record Rejection(Kind kind, String name, String address, String reason) {
    static final String NOBODY = "unknown";

    /** What was wrong. */
    public enum Kind {
      /** A password that was not looked at: too many before were wrong. */
      LOCKED_OUT("access.password.locked-out"),
      /** A token or key that is forged, over or revoked. */
      INVALID_TOKEN("access.token.refused"),
      /** A page of another site caused the request. */
      CROSS_ORIGIN("access.origin.foreign");

      private final String event;

      Kind(String event) {
        this.event = event;
      }

      /** The type of the event that tells of it. */
      String event() {
        return event;
      }
    }
  }
}
