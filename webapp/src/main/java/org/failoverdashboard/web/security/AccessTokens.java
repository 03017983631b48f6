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
  static final String STAMP_CLAIM = "stamp";
  static final String SESSION_CLAIM = "sid";
  static final String SESSION_EXPIRY_CLAIM = "session_exp";
  static final String RENEWAL_CLAIM = "renewal";

  private static final String TOKEN_TYPE = "JWT";
  private static final String USERNAME_CLAIM = "upn";
  private static final String GROUPS_CLAIM = "groups";

  /**
   * The maximum size of the claims as JSON. Browsers may drop cookies over 4,096 bytes (RFC 6265,
   * 6.1). Base64 adds a third, the header and signature take 184 bytes, and the cookie's name and
   * attributes fewer than 130.
   */
  private static final int MAX_CLAIMS_BYTES = 2_800;

  private static final int MAX_CACHE_SIZE = 10_000;
  private static final Duration CACHE_TTL = Duration.ofMinutes(1);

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
  private final Cache<String, VerifiedToken> cache;

  AccessTokens(TokenSigningKeys keys, IdGenerator idGenerator, Time time) {
    this.keys = keys;
    this.idGenerator = idGenerator;
    this.time = time;
    this.cache =
        Caffeine.newBuilder()
            .maximumSize(MAX_CACHE_SIZE)
            .expireAfterWrite(CACHE_TTL)
            .ticker(time::nanoTime)
            .build();
  }

  /**
   * Issues a token that is valid for ten minutes, or until the session ends.
   *
   * @param groups included as far as they fit
   */
  String issue(Payload payload, Groups groups) {
    Session session = payload.session();
    Instant now = time.now();
    Instant end = now.plus(TokenSigningKeys.TOKEN_LIFETIME);
    JwtClaims claims = new JwtClaims();
    claims.setIssuer(ISSUER);
    claims.setAudience(AUDIENCE);
    claims.setJwtId(idGenerator.next().toString());
    claims.setSubject(session.user());
    claims.setClaim(USERNAME_CLAIM, session.user());
    claims.setClaim(STAMP_CLAIM, session.stamp());
    claims.setClaim(SESSION_CLAIM, session.id().toString());
    claims.setClaim(SESSION_EXPIRY_CLAIM, session.ends().toEpochMilli());
    claims.setClaim(RENEWAL_CLAIM, payload.renewal());
    claims.setIssuedAt(toNumericDate(now));
    claims.setExpirationTime(toNumericDate(end.isBefore(session.ends()) ? end : session.ends()));
    claims.setStringListClaim(GROUPS_CLAIM, List.of());
    int freeBytes = MAX_CLAIMS_BYTES - claims.toJson().getBytes(UTF_8).length;
    claims.setStringListClaim(GROUPS_CLAIM, groups.truncateTo(freeBytes).names());
    return signClaims(claims, keys.signer());
  }

  /** Returns a token that passes MicroProfile JWT but names no user and no session. */
  static String issueWithoutSession(TokenSigningKey key, Instant now) {
    JwtClaims claims = new JwtClaims();
    claims.setIssuer(ISSUER);
    claims.setAudience(AUDIENCE);
    claims.setIssuedAt(toNumericDate(now));
    claims.setExpirationTime(toNumericDate(now.plus(TokenSigningKeys.CLOCK_SKEW)));
    return signClaims(claims, key);
  }

  private static String signClaims(JwtClaims claims, TokenSigningKey key) {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmHeaderValue(ALGORITHM);
    signature.setKeyIdHeaderValue(key.id().toString());
    signature.setHeader(HeaderParameterNames.TYPE, TOKEN_TYPE);
    signature.setKey(key.pair().getPrivate());
    signature.setPayload(claims.toJson());
    try {
      return signature.getCompactSerialization();
    } catch (JoseException signingError) {
      throw new IllegalStateException("The key cannot sign tokens.", signingError);
    }
  }

  /** Returns the token's session, or empty if the token is invalid or expired. */
  Optional<Payload> verify(String token) {
    return verifyWithGrace(token, TokenSigningKeys.CLOCK_SKEW);
  }

  /**
   * Like {@link #verify}, but accepts an expired token during its session's lifetime. It
   * authenticates a request only together with its refresh token.
   */
  Optional<Payload> verifyAllowingExpired(String token) {
    return verifyWithGrace(token, SessionService.MAX_LIFETIME);
  }

  /**
   * @param gracePeriod how long after expiry the token is accepted
   */
  private Optional<Payload> verifyWithGrace(String token, Duration gracePeriod) {
    return verifyCached(token, gracePeriod)
        .filter(verified -> isStillValid(verified, gracePeriod))
        .map(VerifiedToken::who);
  }

  private Optional<VerifiedToken> verifyCached(String token, Duration gracePeriod) {
    VerifiedToken cachedToken = cache.getIfPresent(token);
    if (cachedToken != null) {
      return Optional.of(cachedToken);
    }
    Optional<VerifiedToken> verifiedToken = verifyUncached(token, gracePeriod);
    verifiedToken.ifPresent(verified -> cache.put(token, verified));
    return verifiedToken;
  }

  /** Rechecks what may have changed since the signature was verified. */
  private boolean isStillValid(VerifiedToken verified, Duration gracePeriod) {
    Instant now = time.now();
    boolean issuedInFuture = verified.issued().isAfter(now.plus(TokenSigningKeys.CLOCK_SKEW));
    boolean tokenExpired = !now.isBefore(verified.ends().plus(gracePeriod));
    boolean sessionExpired = !now.isBefore(verified.who().session().ends());
    return !issuedInFuture
        && !tokenExpired
        && !sessionExpired
        && keys.accepted(verified.key()).isPresent();
  }

  private Optional<VerifiedToken> verifyUncached(String token, Duration gracePeriod) {
    try {
      JwtContext context = buildConsumer(gracePeriod).process(token);
      String keyId = context.getJoseObjects().getFirst().getKeyIdHeaderValue();
      return parseClaims(context.getJwtClaims(), keyId);
    } catch (InvalidJwtException
        | MalformedClaimException
        | IllegalArgumentException invalidToken) {
      return Optional.empty();
    }
  }

  private JwtConsumer buildConsumer(Duration gracePeriod) {
    return new JwtConsumerBuilder()
        .setJwsAlgorithmConstraints(new AlgorithmConstraints(ConstraintType.PERMIT, ALGORITHM))
        .setVerificationKeyResolver((signature, _) -> resolveKey(signature.getKeyIdHeaderValue()))
        .setExpectedIssuer(ISSUER)
        .setExpectedAudience(AUDIENCE)
        .setRequireSubject()
        .setRequireExpirationTime()
        .setRequireIssuedAt()
        .setAllowedClockSkewInSeconds((int) gracePeriod.toSeconds())
        .setEvaluationTime(toNumericDate(time.now()))
        .build();
  }

  private Key resolveKey(String id) throws UnresolvableKeyException {
    return keys.accepted(String.valueOf(id))
        .map(key -> key.pair().getPublic())
        .orElseThrow(() -> new UnresolvableKeyException("Unknown or retired signing key."));
  }

  private Optional<VerifiedToken> parseClaims(JwtClaims claims, String key)
      throws MalformedClaimException {
    Long stamp = claims.getClaimValue(STAMP_CLAIM, Long.class);
    Long sessionExpiry = claims.getClaimValue(SESSION_EXPIRY_CLAIM, Long.class);
    String id = claims.getStringClaimValue(SESSION_CLAIM);
    String renewalDigest = claims.getStringClaimValue(RENEWAL_CLAIM);
    if (stamp == null || sessionExpiry == null || id == null || renewalDigest == null) {
      return Optional.empty();
    }
    Session session =
        new Session(
            UUID.fromString(id), claims.getSubject(), stamp, Instant.ofEpochMilli(sessionExpiry));
    Instant issuedAt = toInstant(claims.getIssuedAt());
    Instant end = toInstant(claims.getExpirationTime());
    return Optional.of(new VerifiedToken(new Payload(session, renewalDigest), key, issuedAt, end));
  }

  private static Instant toInstant(NumericDate date) {
    return Instant.ofEpochMilli(date.getValueInMillis());
  }

  private static NumericDate toNumericDate(Instant instant) {
    return NumericDate.fromMilliseconds(instant.toEpochMilli());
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
    private static final int OVERHEAD_BYTES = 3;

    Groups {
      names = List.copyOf(names);
    }

    /** Returns the user's roles, or none while the password is temporary. */
    static Groups of(Identity identity) {
      if (identity.mustChangePassword()) {
        return new Groups(List.of());
      }
      return new Groups(
          identity.grants().stream()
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
    Groups truncateTo(int bytes) {
      List<String> keptNames = new ArrayList<>();
      int remainingBytes = bytes;
      for (String name : names) {
        remainingBytes -= name.getBytes(UTF_8).length + OVERHEAD_BYTES;
        if (remainingBytes < 0) {
          break;
        }
        keptNames.add(name);
      }
      return new Groups(keptNames);
    }
  }
}
