package org.failoverdashboard.web.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.security.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.access.api.TokenSigningKey;
import org.failoverdashboard.access.api.TokenSigningKeys;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.jwt.consumer.JwtContext;
import org.jose4j.jwx.HeaderParameterNames;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;

/**
 * Issues access tokens (JWT, RFC 7519, signed with ES256) and resolves them to sessions without a
 * database query. Tokens follow MicroProfile JWT 2.1; bearer tokens must also pass {@link
 * MicroProfileJwtVerifier}. The roles in a token are for other services only.
 */
final class AccessTokens {
  static final String ALGORITHM = AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256;

  static final String ISSUER = "failover-dashboard";
  static final String AUDIENCE = "failover-dashboard";
  static final String STAMP = "stamp";
  static final String SESSION = "sid";
  static final String SESSION_ENDS = "session_exp";
  static final String RENEWAL = "renewal";

  private static final String TYPE = "JWT";
  private static final String NAME = "upn";
  private static final String GROUPS = "groups";

  /**
   * The maximum size of the claims as JSON. Browsers may drop cookies over 4,096 bytes (RFC 6265,
   * 6.1). Base64 adds a third, the header and signature take 184 bytes, and the cookie's name and
   * attributes fewer than 130.
   */
  private static final int MOST_BYTES = 2_800;

  private static final int MOST_REMEMBERED = 10_000;
  private static final Duration REMEMBERED_FOR = Duration.ofMinutes(1);

  /**
   * The claims of a token with a valid signature.
   *
   * @param key the id of the signing key
   */
  private record VerifiedToken(Payload who, String key, Instant issued, Instant ends) {}

  private final TokenSigningKeys keys;
  private final IdGenerator idGenerator;
  private final Time time;

  /** Cached, because verifying a signature costs more than most requests. */
  private final Cache<String, VerifiedToken> remembered;

  AccessTokens(TokenSigningKeys keys, IdGenerator idGenerator, Time time) {
    this.keys = keys;
    this.idGenerator = idGenerator;
    this.time = time;
    this.remembered =
        Caffeine.newBuilder()
            .maximumSize(MOST_REMEMBERED)
            .expireAfterWrite(REMEMBERED_FOR)
            .ticker(time::nanoTime)
            .build();
  }

  /**
   * Issues a token that is valid for ten minutes, or until the session ends.
   *
   * @param groups included as far as they fit
   */
  String issue(Payload who, Groups groups) {
    Session session = who.session();
    Instant now = time.now();
    Instant end = now.plus(TokenSigningKeys.TOKEN_LIFE);
    JwtClaims claims = new JwtClaims();
    claims.setIssuer(ISSUER);
    claims.setAudience(AUDIENCE);
    claims.setJwtId(idGenerator.next().toString());
    claims.setSubject(session.person());
    claims.setClaim(NAME, session.person());
    claims.setClaim(STAMP, session.stamp());
    claims.setClaim(SESSION, session.id().toString());
    claims.setClaim(SESSION_ENDS, session.ends().toEpochMilli());
    claims.setClaim(RENEWAL, who.renewal());
    claims.setIssuedAt(date(now));
    claims.setExpirationTime(date(end.isBefore(session.ends()) ? end : session.ends()));
    claims.setStringListClaim(GROUPS, List.of());
    int room = MOST_BYTES - claims.toJson().getBytes(UTF_8).length;
    claims.setStringListClaim(GROUPS, groups.within(room).names());
    return signed(claims, keys.signer());
  }

  /** Returns a token that passes MicroProfile JWT but names no user and no session. */
  static String withoutSession(TokenSigningKey key, Instant now) {
    JwtClaims claims = new JwtClaims();
    claims.setIssuer(ISSUER);
    claims.setAudience(AUDIENCE);
    claims.setIssuedAt(date(now));
    claims.setExpirationTime(date(now.plus(TokenSigningKeys.CLOCK_SKEW)));
    return signed(claims, key);
  }

  private static String signed(JwtClaims claims, TokenSigningKey key) {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmHeaderValue(ALGORITHM);
    signature.setKeyIdHeaderValue(key.id().toString());
    signature.setHeader(HeaderParameterNames.TYPE, TYPE);
    signature.setKey(key.pair().getPrivate());
    signature.setPayload(claims.toJson());
    try {
      return signature.getCompactSerialization();
    } catch (JoseException unusable) {
      throw new IllegalStateException("The key cannot sign tokens.", unusable);
    }
  }

  /** Returns the token's session, or empty if the token is invalid or expired. */
  Optional<Payload> verify(String token) {
    return verified(token, TokenSigningKeys.CLOCK_SKEW);
  }

  /**
   * Like {@link #verify}, but accepts an expired token during its session's lifetime. It
   * authenticates a request only together with its refresh token.
   */
  Optional<Payload> verifyAllowingExpired(String token) {
    return verified(token, SessionService.MAX_LIFETIME);
  }

  /**
   * @param late how long after expiry the token is accepted
   */
  private Optional<Payload> verified(String token, Duration late) {
    return genuine(token, late).filter(said -> isStillValid(said, late)).map(VerifiedToken::who);
  }

  private Optional<VerifiedToken> genuine(String token, Duration late) {
    VerifiedToken known = remembered.getIfPresent(token);
    if (known != null) {
      return Optional.of(known);
    }
    Optional<VerifiedToken> read = verifiedNow(token, late);
    read.ifPresent(said -> remembered.put(token, said));
    return read;
  }

  /** Rechecks what may have changed since the signature was verified. */
  private boolean isStillValid(VerifiedToken said, Duration late) {
    Instant now = time.now();
    boolean fromTheFuture = said.issued().isAfter(now.plus(TokenSigningKeys.CLOCK_SKEW));
    boolean ended = !now.isBefore(said.ends().plus(late));
    boolean over = !now.isBefore(said.who().session().ends());
    return !fromTheFuture && !ended && !over && keys.accepted(said.key()).isPresent();
  }

  private Optional<VerifiedToken> verifiedNow(String token, Duration late) {
    try {
      JwtContext read = consumer(late).process(token);
      String key = read.getJoseObjects().getFirst().getKeyIdHeaderValue();
      return read(read.getJwtClaims(), key);
    } catch (InvalidJwtException | MalformedClaimException | IllegalArgumentException refused) {
      return Optional.empty();
    }
  }

  private JwtConsumer consumer(Duration late) {
    return new JwtConsumerBuilder()
        .setJwsAlgorithmConstraints(new AlgorithmConstraints(ConstraintType.PERMIT, ALGORITHM))
        .setVerificationKeyResolver((signature, _) -> key(signature.getKeyIdHeaderValue()))
        .setExpectedIssuer(ISSUER)
        .setExpectedAudience(AUDIENCE)
        .setRequireSubject()
        .setRequireExpirationTime()
        .setRequireIssuedAt()
        .setAllowedClockSkewInSeconds((int) late.toSeconds())
        .setEvaluationTime(date(time.now()))
        .build();
  }

  private Key key(String id) throws UnresolvableKeyException {
    return keys.accepted(String.valueOf(id))
        .map(key -> key.pair().getPublic())
        .orElseThrow(() -> new UnresolvableKeyException("Unknown or retired signing key."));
  }

  private Optional<VerifiedToken> read(JwtClaims claims, String key)
      throws MalformedClaimException {
    Long stamp = claims.getClaimValue(STAMP, Long.class);
    Long ends = claims.getClaimValue(SESSION_ENDS, Long.class);
    String id = claims.getStringClaimValue(SESSION);
    String renewal = claims.getStringClaimValue(RENEWAL);
    if (stamp == null || ends == null || id == null || renewal == null) {
      return Optional.empty();
    }
    Session session =
        new Session(UUID.fromString(id), claims.getSubject(), stamp, Instant.ofEpochMilli(ends));
    Instant issued = instant(claims.getIssuedAt());
    Instant end = instant(claims.getExpirationTime());
    return Optional.of(new VerifiedToken(new Payload(session, renewal), key, issued, end));
  }

  private static Instant instant(NumericDate date) {
    return Instant.ofEpochMilli(date.getValueInMillis());
  }

  private static NumericDate date(Instant at) {
    return NumericDate.fromMilliseconds(at.toEpochMilli());
  }

  /**
   * The session data in an access token.
   *
   * @param renewal the hash of the refresh token that was issued with it
   */
  record Payload(Session session, String renewal) {}

  /**
   * The roles in a token's {@code groups} claim, installation-wide ones first.
   *
   * @param names such as {@code viewer} and {@code operator:orders}
   */
  record Groups(List<String> names) {
    /** Quotes and a comma. */
    private static final int AROUND = 3;

    Groups {
      names = List.copyOf(names);
    }

    /** Returns the user's roles, or none while the password is temporary. */
    static Groups of(Identity who) {
      if (who.mustChangePassword()) {
        return new Groups(List.of());
      }
      return new Groups(
          who.grants().stream()
              .sorted(Comparator.comparing((RoleGrant grant) -> grant.cluster() != null))
              .map(RoleGrant::format)
              .distinct()
              .toList());
    }

    /**
     * Returns the roles that fit. Truncation can only reduce permissions.
     *
     * @param bytes the space available in JSON
     */
    Groups within(int bytes) {
      List<String> fitting = new ArrayList<>();
      int left = bytes;
      for (String name : names) {
        left -= name.getBytes(UTF_8).length + AROUND;
        if (left < 0) {
          break;
        }
        fitting.add(name);
      }
      return new Groups(fitting);
    }
  }
}
