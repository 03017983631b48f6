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
import org.failoverdashboard.access.api.Grant;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.Sessions;
import org.failoverdashboard.access.api.TokenKey;
import org.failoverdashboard.access.api.TokenKeys;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;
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
 * The access tokens (JSON Web Token, RFC 7519, ECDSA on P-256 with SHA-256) that say whose session
 * a request belongs to, so that no instance needs to ask for it. Other programs can verify them by
 * MicroProfile JWT 2.1, and get name and roles; here rights come from memory.
 */
final class Tokens {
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
   * Of all claims in JSON. Browsers need not keep a cookie of more than 4,096 bytes (RFC 6265,
   * 6.1): Base64 makes four of three, header and signature are 184, the cookie's name and
   * attributes less than 130.
   */
  private static final int MOST_BYTES = 2_800;

  private static final int MOST_REMEMBERED = 10_000;
  private static final Duration REMEMBERED_FOR = Duration.ofMinutes(1);

  /**
   * What a genuine token says.
   *
   * @param key by which it was signed
   */
  private record Genuine(Payload who, String key, Instant issued, Instant ends) {}

  private final TokenKeys keys;
  private final Ids ids;
  private final Time time;

  /** Verifying a signature costs more than most requests do: for each token it is done once. */
  private final Cache<String, Genuine> remembered;

  Tokens(TokenKeys keys, Ids ids, Time time) {
    this.keys = keys;
    this.ids = ids;
    this.time = time;
    this.remembered =
        Caffeine.newBuilder()
            .maximumSize(MOST_REMEMBERED)
            .expireAfterWrite(REMEMBERED_FOR)
            .ticker(time::nanoTime)
            .build();
  }

  /**
   * Good for ten minutes, and no longer than the session.
   *
   * @param groups told to others as far as there is room
   */
  String issue(Payload who, Groups groups) {
    Session session = who.session();
    Instant now = time.now();
    Instant end = now.plus(TokenKeys.TOKEN_LIFE);
    JwtClaims claims = new JwtClaims();
    claims.setIssuer(ISSUER);
    claims.setAudience(AUDIENCE);
    claims.setJwtId(ids.next().toString());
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
    return signed(claims);
  }

  private String signed(JwtClaims claims) {
    TokenKey key = keys.signer();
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

  /** Whose session the token names; empty when it is forged, broken or no longer good. */
  Optional<Payload> verify(String token) {
    return verified(token, TokenKeys.CLOCK_SKEW);
  }

  /**
   * Whose session a token names that may have ended while the session goes on; it counts only
   * together with what renews it.
   */
  Optional<Payload> verifyEnded(String token) {
    return verified(token, Sessions.LIFE);
  }

  /**
   * @param late how long after its end it is taken
   */
  private Optional<Payload> verified(String token, Duration late) {
    return genuine(token, late).filter(said -> counts(said, late)).map(Genuine::who);
  }

  private Optional<Genuine> genuine(String token, Duration late) {
    Genuine known = remembered.getIfPresent(token);
    if (known != null) {
      return Optional.of(known);
    }
    Optional<Genuine> read = verifiedNow(token, late);
    read.ifPresent(said -> remembered.put(token, said));
    return read;
  }

  /** What may have changed since the signature was verified. */
  private boolean counts(Genuine said, Duration late) {
    Instant now = time.now();
    boolean fromTheFuture = said.issued().isAfter(now.plus(TokenKeys.CLOCK_SKEW));
    boolean ended = !now.isBefore(said.ends().plus(late));
    boolean over = !now.isBefore(said.who().session().ends());
    return !fromTheFuture && !ended && !over && keys.counting(said.key()).isPresent();
  }

  private Optional<Genuine> verifiedNow(String token, Duration late) {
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
    return keys.counting(String.valueOf(id))
        .map(key -> key.pair().getPublic())
        .orElseThrow(() -> new UnresolvableKeyException("No key of that id counts."));
  }

  private Optional<Genuine> read(JwtClaims claims, String key) throws MalformedClaimException {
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
    return Optional.of(new Genuine(new Payload(session, renewal), key, issued, end));
  }

  private static Instant instant(NumericDate date) {
    return Instant.ofEpochMilli(date.getValueInMillis());
  }

  private static NumericDate date(Instant at) {
    return NumericDate.fromMilliseconds(at.toEpochMilli());
  }

  /**
   * What an access token says.
   *
   * @param renewal hash of the refresh token that renews it: whoever shows both had them together
   */
  record Payload(Session session, String renewal) {}

  /**
   * What a token tells other programs of somebody's roles, in the order in which they count: first
   * those for everywhere.
   *
   * @param names such as {@code viewer} and {@code operator:orders}
   */
  record Groups(List<String> names) {
    /** Quotes and a comma. */
    private static final int AROUND = 3;

    Groups {
      names = List.copyOf(names);
    }

    /**
     * None of somebody who has to change the password first: here that one may do nothing either.
     */
    static Groups of(Identity who) {
      if (who.mustChangePassword()) {
        return new Groups(List.of());
      }
      return new Groups(
          who.grants().stream()
              .sorted(Comparator.comparing((Grant grant) -> grant.cluster() != null))
              .map(Grant::format)
              .distinct()
              .toList());
    }

    /**
     * As many as there is room for: fewer rights elsewhere, never more.
     *
     * @param bytes of room in JSON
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
