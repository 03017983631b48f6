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
import org.failoverdashboard.access.internal.sessions.SessionRepository.NewSession;
import org.failoverdashboard.access.internal.sessions.SessionRepository.TokenUseResult;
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
  private static final Duration POLL_OVERLAP = Duration.ofMinutes(1);

  private static final int MAX_REJECTED_TOKENS = 10_000;
  private static final Duration REJECTED_TOKEN_TTL = Duration.ofHours(1);

  private final SessionRepository repository;
  private final BooleanSupplier databaseReachable;
  private final SecretKey key;
  private final Optional<SecretKey> oldKey;
  private final SecureRandom random;
  private final Consumer<DomainEvent> events;
  private final IdGenerator idGenerator;
  private final Time time;

  /** Revoked sessions. The value is true until the revocation is stored. */
  private final Cache<UUID, Boolean> endedSessions;

  /**
   * Hashes of permanently invalid tokens, so that repeated attempts do not load the control
   * database.
   */
  private final Cache<String, Boolean> rejectedTokens;

  private Instant lastReadAt = Instant.EPOCH;

  /**
   * @param databaseReachable whether the control database was available at the last check
   * @param key derives refresh tokens; the same on all instances
   * @param oldKey also accepted during a secret key rotation, while other instances may be using it
   */
  StoredSessionService(
      SessionRepository repository,
      BooleanSupplier databaseReachable,
      SecretKey key,
      Optional<SecretKey> oldKey,
      SecureRandom random,
      Consumer<DomainEvent> events,
      IdGenerator idGenerator,
      Time time) {
    this.repository = repository;
    this.databaseReachable = databaseReachable;
    this.key = key;
    this.oldKey = oldKey;
    this.random = random;
    this.events = events;
    this.idGenerator = idGenerator;
    this.time = time;
    this.endedSessions =
        Caffeine.newBuilder().expireAfterWrite(MAX_LIFETIME).ticker(time::nanoTime).build();
    this.rejectedTokens =
        Caffeine.newBuilder()
            .maximumSize(MAX_REJECTED_TOKENS)
            .expireAfterWrite(REJECTED_TOKEN_TTL)
            .ticker(time::nanoTime)
            .build();
  }

  @Override
  public SessionRenewal.Renewed begin(Identity identity, SessionClient client) {
    NewSession newSession = createSession(identity, MAX_LIFETIME, client);
    RefreshToken firstToken = RefreshToken.first(random, key);
    queryRepository(
        "Cannot store a new session", () -> repository.begin(newSession, firstToken.hash(), null));
    return new SessionRenewal.Renewed(newSession.session(), firstToken.text());
  }

  @Override
  public SessionRenewal.Renewed beginExternal(
      Identity identity,
      Duration lifetime,
      @Nullable OidcSession oidcSession,
      SessionClient client) {
    NewSession newSession =
        createSession(
            identity, lifetime.compareTo(MAX_LIFETIME) < 0 ? lifetime : MAX_LIFETIME, client);
    RefreshToken firstToken = RefreshToken.first(random, key);
    requireDatabase();
    repository.begin(newSession, firstToken.hash(), oidcSession);
    return new SessionRenewal.Renewed(newSession.session(), firstToken.text());
  }

  private NewSession createSession(Identity identity, Duration lifetime, SessionClient client) {
    Instant now = time.now();
    Session session =
        new Session(idGenerator.next(), identity.name(), identity.stamp(), now.plus(lifetime));
    return new NewSession(session, client, now);
  }

  @Override
  public List<String> endByProviderLogout(ProviderLogout logout) {
    requireDatabase();
    List<Session> matchingSessions = repository.findByLogout(logout);
    matchingSessions.forEach(session -> end(session.id()));
    return matchingSessions.stream().map(Session::user).distinct().toList();
  }

  @Override
  public Optional<String> idToken(UUID session) {
    List<String> idTokens = new ArrayList<>();
    queryRepository(
        "Cannot read the ID token of a session",
        () -> repository.idToken(session).ifPresent(idTokens::add));
    return idTokens.stream().findFirst();
  }

  private void requireDatabase() {
    if (!databaseReachable.getAsBoolean()) {
      throw new ControlDatabaseException("The control database is unavailable");
    }
  }

  @Override
  public SessionRenewal renew(String refreshToken, SessionClient client) {
    Optional<RefreshToken> presentedToken =
        RefreshToken.parse(refreshToken, key)
            .or(() -> oldKey.flatMap(previousKey -> RefreshToken.parse(refreshToken, previousKey)));
    if (presentedToken.isEmpty()
        || rejectedTokens.getIfPresent(presentedToken.get().hash()) != null) {
      return new SessionRenewal.Refused();
    }
    return databaseReachable.getAsBoolean()
        ? useToken(presentedToken.get(), client)
        : new SessionRenewal.DatabaseUnavailable();
  }

  private SessionRenewal useToken(RefreshToken presentedToken, SessionClient client) {
    RefreshToken next = presentedToken.next(key);
    try {
      return repository
          .use(presentedToken.hash(), next.hash(), client)
          .map(tokenUseResult -> toRenewal(tokenUseResult, presentedToken, next, client.address()))
          .orElseGet(SessionRenewal.Refused::new);
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot renew a session", e);
      return new SessionRenewal.DatabaseUnavailable();
    }
  }

  private SessionRenewal toRenewal(
      TokenUseResult tokenUseResult,
      RefreshToken presentedToken,
      RefreshToken next,
      String address) {
    Session session = tokenUseResult.session();
    return switch (tokenUseResult.shown()) {
      case FIRST -> new SessionRenewal.Renewed(session, next.text());
      case AGAIN ->
          new SessionRenewal.Renewed(session, resolveNextToken(presentedToken, next).text());
      case REPLAYED -> {
        rejectedTokens.put(presentedToken.hash(), true);
        endedSessions.put(session.id(), false);
        events.accept(createReplayEvent(session, address));
        yield new SessionRenewal.Refused();
      }
      case OVER -> {
        rejectedTokens.put(presentedToken.hash(), true);
        yield new SessionRenewal.Refused();
      }
    };
  }

  /** During a key rotation, the instance that handled the first use may have used the other key. */
  private RefreshToken resolveNextToken(RefreshToken presentedToken, RefreshToken next) {
    return oldKey
        .filter(other -> !repository.wasIssued(next.hash()))
        .map(presentedToken::next)
        .orElse(next);
  }

  private DomainEvent createReplayEvent(Session session, String address) {
    return new DomainEvent(
        idGenerator.next(),
        "access",
        "access.session.replayed",
        time.now(),
        Actor.user(session.user()),
        null,
        "A refresh token of "
            + session.user()
            + " was reused from "
            + address
            + ". It may have been stolen, so the session was ended",
        Map.of("person", session.user(), "address", address));
  }

  @Override
  public void markActive(Set<UUID> sessions) {
    if (!sessions.isEmpty()) {
      queryRepository("Cannot store session activity", () -> repository.markActive(sessions));
    }
  }

  @Override
  public void end(UUID session) {
    endedSessions.put(session, true);
    storeRevocations();
  }

  @Override
  public boolean isRevoked(UUID session) {
    return endedSessions.getIfPresent(session) != null;
  }

  /** Loads revocations by other instances and stores pending local ones. */
  public synchronized void refresh() {
    Instant from = lastReadAt.equals(Instant.EPOCH) ? lastReadAt : lastReadAt.minus(POLL_OVERLAP);
    Instant now = time.now();
    boolean readSucceeded =
        queryRepository(
            "Cannot read revoked sessions",
            () ->
                repository
                    .endedSince(from)
                    .forEach(id -> endedSessions.asMap().putIfAbsent(id, false)));
    if (readSucceeded) {
      lastReadAt = now;
      storeRevocations();
    }
  }

  /** Ends idle sessions and deletes expired ones. */
  public void cleanUp() {
    queryRepository("Cannot end idle sessions", repository::endIdle);
    queryRepository("Cannot delete expired sessions", () -> repository.deleteExpired(time.now()));
  }

  private void storeRevocations() {
    endedSessions
        .asMap()
        .forEach((id, unstored) -> {
          if (unstored) {
            queryRepository(
                "Cannot store a session revocation",
                () -> {
                  repository.end(id, time.now());
                  endedSessions.put(id, false);
                });
          }
        });
  }

  private boolean queryRepository(String failureMessage, Runnable query) {
    if (!databaseReachable.getAsBoolean()) {
      return false;
    }
    try {
      query.run();
      return true;
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.DEBUG, failureMessage, e);
      return false;
    }
  }
}
