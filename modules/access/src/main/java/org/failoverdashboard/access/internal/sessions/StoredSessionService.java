package org.failoverdashboard.access.internal.sessions;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.crypto.SecretKey;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.SessionClient;
import org.failoverdashboard.access.api.SessionRenewal;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.access.api.SessionService.OidcSession;
import org.failoverdashboard.access.api.SessionService.ProviderLogout;
import org.failoverdashboard.access.domain.RefreshToken;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/** Manages user sessions in the control database and caches revocations in memory. */
public final class StoredSessionService implements SessionService {
  private static final System.Logger LOG = System.getLogger(StoredSessionService.class.getName());

  /** How late a write by another instance may become visible. */
  private static final Duration LATE = Duration.ofMinutes(1);

  private static final int MOST_REFUSED = 10_000;
  private static final Duration REFUSED_FOR = Duration.ofHours(1);

  private final SessionRepository records;
  private final BooleanSupplier reachable;
  private final SecretKey key;
  private final Optional<SecretKey> previous;
  private final SecureRandom random;
  private final Consumer<DomainEvent> happened;
  private final IdGenerator idGenerator;
  private final Time time;

  /** Revoked sessions. The value is true until the revocation is stored. */
  private final Cache<UUID, Boolean> ended;

  /**
   * Hashes of permanently invalid tokens, so that repeated attempts do not load the control
   * database.
   */
  private final Cache<String, Boolean> refused;

  private Instant readUntil = Instant.EPOCH;

  /**
   * @param reachable whether the control database was available at the last check
   * @param key derives refresh tokens; the same on all instances
   * @param previous also accepted during a secret key rotation, while other instances may be using
   *     it
   */
  StoredSessionService(
      SessionRepository records,
      BooleanSupplier reachable,
      SecretKey key,
      Optional<SecretKey> previous,
      SecureRandom random,
      Consumer<DomainEvent> happened,
      IdGenerator idGenerator,
      Time time) {
    this.records = records;
    this.reachable = reachable;
    this.key = key;
    this.previous = previous;
    this.random = random;
    this.happened = happened;
    this.idGenerator = idGenerator;
    this.time = time;
    this.ended =
        Caffeine.newBuilder().expireAfterWrite(MAX_LIFETIME).ticker(time::nanoTime).build();
    this.refused =
        Caffeine.newBuilder()
            .maximumSize(MOST_REFUSED)
            .expireAfterWrite(REFUSED_FOR)
            .ticker(time::nanoTime)
            .build();
  }

  @Override
  public SessionRenewal.Renewed begin(Identity person, SessionClient client) {
    SessionRepository.NewSession newSession = begun(person, MAX_LIFETIME, client);
    RefreshToken first = RefreshToken.first(random, key);
    asked("Cannot store a new session", () -> records.begin(newSession, first.hash(), null));
    return new SessionRenewal.Renewed(newSession.session(), first.text());
  }

  @Override
  public SessionRenewal.Renewed beginExternal(
      Identity person, Duration life, @Nullable OidcSession oidcSession, SessionClient client) {
    SessionRepository.NewSession newSession =
        begun(person, life.compareTo(MAX_LIFETIME) < 0 ? life : MAX_LIFETIME, client);
    RefreshToken first = RefreshToken.first(random, key);
    requireDatabase();
    records.begin(newSession, first.hash(), oidcSession);
    return new SessionRenewal.Renewed(newSession.session(), first.text());
  }

  private SessionRepository.NewSession begun(Identity person, Duration life, SessionClient client) {
    Instant now = time.now();
    Session session =
        new Session(idGenerator.next(), person.name(), person.stamp(), now.plus(life));
    return new SessionRepository.NewSession(session, client, now);
  }

  @Override
  public List<String> endByProviderLogout(ProviderLogout logout) {
    requireDatabase();
    List<Session> meant = records.findByLogout(logout);
    meant.forEach(session -> end(session.id()));
    return meant.stream().map(Session::person).distinct().toList();
  }

  @Override
  public Optional<String> idToken(UUID session) {
    List<String> found = new ArrayList<>();
    asked(
        "Cannot read the ID token of a session",
        () -> records.idToken(session).ifPresent(found::add));
    return found.stream().findFirst();
  }

  private void requireDatabase() {
    if (!reachable.getAsBoolean()) {
      throw new ControlDatabaseException("The control database is unavailable");
    }
  }

  @Override
  public SessionRenewal renew(String refreshToken, SessionClient client) {
    Optional<RefreshToken> shown =
        RefreshToken.parse(refreshToken, key)
            .or(() -> previous.flatMap(old -> RefreshToken.parse(refreshToken, old)));
    if (shown.isEmpty() || refused.getIfPresent(shown.get().hash()) != null) {
      return new SessionRenewal.Refused();
    }
    return reachable.getAsBoolean()
        ? asked(shown.get(), client)
        : new SessionRenewal.DatabaseUnavailable();
  }

  private SessionRenewal asked(RefreshToken shown, SessionClient client) {
    RefreshToken next = shown.next(key);
    try {
      return records
          .use(shown.hash(), next.hash(), client)
          .map(tokenUseResult -> renewed(tokenUseResult, shown, next, client.address()))
          .orElseGet(SessionRenewal.Refused::new);
    } catch (RuntimeException away) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot renew a session", away);
      return new SessionRenewal.DatabaseUnavailable();
    }
  }

  private SessionRenewal renewed(
      SessionRepository.TokenUseResult tokenUseResult,
      RefreshToken shown,
      RefreshToken next,
      String address) {
    Session session = tokenUseResult.session();
    return switch (tokenUseResult.shown()) {
      case FIRST -> new SessionRenewal.Renewed(session, next.text());
      case AGAIN -> new SessionRenewal.Renewed(session, given(shown, next).text());
      case REPLAYED -> {
        refused.put(shown.hash(), true);
        ended.put(session.id(), false);
        happened.accept(replayed(session, address));
        yield new SessionRenewal.Refused();
      }
      case OVER -> {
        refused.put(shown.hash(), true);
        yield new SessionRenewal.Refused();
      }
    };
  }

  /** During a key rotation, the instance that handled the first use may have used the other key. */
  private RefreshToken given(RefreshToken shown, RefreshToken next) {
    return previous.filter(other -> !records.wasIssued(next.hash())).map(shown::next).orElse(next);
  }

  private DomainEvent replayed(Session session, String address) {
    return new DomainEvent(
        idGenerator.next(),
        "access",
        "access.session.replayed",
        time.now(),
        Actor.person(session.person()),
        null,
        "A refresh token of "
            + session.person()
            + " was reused from "
            + address
            + ". It may have been stolen, so the session was ended",
        Map.of("person", session.person(), "address", address));
  }

  @Override
  public void markActive(Set<UUID> sessions) {
    if (!sessions.isEmpty()) {
      asked("Cannot store session activity", () -> records.markActive(sessions));
    }
  }

  @Override
  public void end(UUID session) {
    ended.put(session, true);
    storeRevocations();
  }

  @Override
  public boolean isRevoked(UUID session) {
    return ended.getIfPresent(session) != null;
  }

  /** Loads revocations by other instances and stores pending local ones. */
  public synchronized void refresh() {
    Instant from = readUntil.equals(Instant.EPOCH) ? readUntil : readUntil.minus(LATE);
    Instant now = time.now();
    boolean read =
        asked(
            "Cannot read revoked sessions",
            () -> records.endedSince(from).forEach(id -> ended.asMap().putIfAbsent(id, false)));
    if (read) {
      readUntil = now;
      storeRevocations();
    }
  }

  /** Ends idle sessions and deletes expired ones. */
  public void cleanUp() {
    asked("Cannot end idle sessions", records::endIdle);
    asked("Cannot delete expired sessions", () -> records.deleteExpired(time.now()));
  }

  private void storeRevocations() {
    ended
        .asMap()
        .forEach((id, unstored) -> {
          if (unstored) {
            asked(
                "Cannot store a session revocation",
                () -> {
                  records.end(id, time.now());
                  ended.put(id, false);
                });
          }
        });
  }

  private boolean asked(String otherwise, Runnable question) {
    if (!reachable.getAsBoolean()) {
      return false;
    }
    try {
      question.run();
      return true;
    } catch (RuntimeException away) {
      LOG.log(System.Logger.Level.DEBUG, otherwise, away);
      return false;
    }
  }
}
