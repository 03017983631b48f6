package org.failoverdashboard.web.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.Key;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.crypto.spec.SecretKeySpec;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.access.api.TokenSigningKey;
import org.failoverdashboard.access.api.TokenSigningKeys;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.web.security.AccessTokens.Groups;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.Test;

class AccessTokensTest {
  private static final String HMAC = "HS256";
  private static final Groups VIEWER = new Groups(List.of("viewer"));
  private static final String COOKIE_FORMAT =
      "failover_token=%s; Path=/; Secure; HttpOnly; SameSite=Strict; Max-Age=43200;"
          + " Expires=Tue, 01 Dec 2026 12:00:00 GMT";

  private final ManualTime time = new ManualTime();
  private final FakeKeys keys = new FakeKeys();
  private final AccessTokens tokens = new AccessTokens(keys, UUID::randomUUID, time);
  private final Session session =
      new Session(new UUID(0, 1), "jane", 7, time.now().plus(SessionService.MAX_LIFETIME));
  private final AccessTokens.Payload payload = new AccessTokens.Payload(session, "digest");
  private final String token = tokens.issue(payload, VIEWER);

  @Test
  void tokenIdentifiesSessionForTenMinutes() {
    time.pass(TokenSigningKeys.TOKEN_LIFETIME);

    assertThat(tokens.verify(token)).contains(payload);
  }

  @Test
  void tokenExpiresAfterClockSkewAllowance() {
    time.pass(TokenSigningKeys.TOKEN_LIFETIME.plus(TokenSigningKeys.CLOCK_SKEW).minusSeconds(1));
    assertThat(tokens.verify(token)).isPresent();

    time.pass(Duration.ofSeconds(1));

    assertThat(tokens.verify(token)).isEmpty();
  }

  @Test
  void tokenNeverOutlivesItsSession() {
    time.pass(SessionService.MAX_LIFETIME.minusSeconds(1));
    String last = tokens.issue(payload, VIEWER);
    assertThat(tokens.verify(last)).isPresent();
    assertThat(tokens.verifyAllowingExpired(token)).isPresent();

    time.pass(Duration.ofSeconds(1));

    assertThat(tokens.verify(last)).isEmpty();
    assertThat(tokens.verifyAllowingExpired(token)).isEmpty();
  }

  @Test
  void tokenCarriesMicroProfileJwtClaims() throws Exception {
    JwtClaims claims = parseClaims(token);

    assertThat(claims.getStringClaimValue("upn")).isEqualTo("jane");
    assertThat(claims.getSubject()).isEqualTo("jane");
    assertThat(claims.getStringListClaimValue("groups")).containsExactly("viewer");
    assertThat(claims.getJwtId())
        .isNotBlank()
        .isNotEqualTo(parseClaims(tokens.issue(payload, VIEWER)).getJwtId());
  }

  /** A name as long as a provider may send it, and more roles than fit. */
  @Test
  void tokenFitsInCookieWithManyRoles() throws Exception {
    List<String> roles = IntStream.range(0, 500).mapToObj(i -> "operator:cluster-" + i).toList();
    Session longestSession =
        new Session(new UUID(0, 1), "\u597d".repeat(100) + "~company", 7, session.ends());

    String largestToken =
        tokens.issue(new AccessTokens.Payload(longestSession, "x".repeat(64)), new Groups(roles));

    assertThat(COOKIE_FORMAT.formatted(largestToken)).hasSizeBetween(4_000, 4_096);
    assertThat(parseClaims(largestToken).getStringListClaimValue("groups"))
        .hasSizeGreaterThan(50)
        .isEqualTo(
            roles.subList(0, parseClaims(largestToken).getStringListClaimValue("groups").size()));
    assertThat(tokens.verify(largestToken)).isPresent();
  }

  @Test
  void tokenIsValidUntilItsKeyIsRemoved() {
    keys.rotate();
    assertThat(tokens.verify(token)).contains(payload);
    assertThat(tokens.verify(tokens.issue(payload, VIEWER))).contains(payload);

    keys.removeOldest();

    assertThat(tokens.verify(token)).isEmpty();
    assertThat(tokens.verifyAllowingExpired(token)).isEmpty();
  }

  /**
   * Replacing the key pair under the same name invalidates every signature, so success proves that
   * the result was cached.
   */
  @Test
  void theSignatureOfATokenIsVerifiedOnceAMinute() {
    assertThat(tokens.verify(token)).contains(payload);
    keys.replaceKeyPair();

    time.pass(Duration.ofSeconds(59));
    assertThat(tokens.verify(token)).contains(payload);
    assertThat(tokens.verify(token.substring(0, token.length() - 4) + "AAAA")).isEmpty();

    time.pass(Duration.ofSeconds(1));
    assertThat(tokens.verify(token)).isEmpty();
  }

  @Test
  void rejectsCachedTokenAfterExpiry() {
    time.pass(TokenSigningKeys.TOKEN_LIFETIME.plus(TokenSigningKeys.CLOCK_SKEW).minusSeconds(1));
    assertThat(tokens.verify(token)).contains(payload);

    time.pass(Duration.ofSeconds(1));

    assertThat(tokens.verify(token)).isEmpty();
    assertThat(tokens.verifyAllowingExpired(token)).contains(payload);
    assertThat(tokens.verify(token)).isEmpty();
  }

  @Test
  void rejectsForeignTokenWithAnyKeyId() {
    assertThat(
            tokens.verify(
                new AccessTokens(new FakeKeys(), UUID::randomUUID, time).issue(payload, VIEWER)))
        .isEmpty();
    Key foreignKey = FakeKeys.generateKeyPair().getPrivate();

    assertThat(
            tokens.verify(buildToken("ES256", foreignKey, keys.signer().id().toString(), _ -> {})))
        .isEmpty();
    assertThat(tokens.verify(buildToken("ES256", foreignKey, "../../dev/null", _ -> {}))).isEmpty();
  }

  @Test
  void rejectsTokenForOtherAudienceOrWithoutExpiry() {
    assertThat(tokens.verify(signWithOwnKey(_ -> {}))).contains(payload);

    assertThat(tokens.verify(signWithOwnKey(claims -> claims.setAudience("elsewhere")))).isEmpty();
    assertThat(tokens.verify(signWithOwnKey(claims -> claims.setIssuer("elsewhere")))).isEmpty();
    assertThat(tokens.verify(signWithOwnKey(claims -> claims.unsetClaim("exp")))).isEmpty();
    assertThat(tokens.verify(signWithOwnKey(claims -> claims.unsetClaim("iat")))).isEmpty();
    assertThat(tokens.verify(signWithOwnKey(claims -> claims.unsetClaim("sub")))).isEmpty();
    assertThat(tokens.verify(signWithOwnKey(claims -> claims.unsetClaim("sid")))).isEmpty();
    assertThat(tokens.verify(signWithOwnKey(claims -> claims.setClaim("sid", "nonsense"))))
        .isEmpty();
    assertThat(tokens.verify(signWithOwnKey(claims -> claims.setClaim("stamp", "seven"))))
        .isEmpty();
  }

  @Test
  void rejectsTokenIssuedInTheFuture() {
    assertThat(
            tokens.verify(
                signWithOwnKey(claims -> claims.setIssuedAt(nowPlus(TokenSigningKeys.CLOCK_SKEW)))))
        .isPresent();
    assertThat(
            tokens.verify(
                signWithOwnKey(claims ->
                    claims.setIssuedAt(nowPlus(TokenSigningKeys.CLOCK_SKEW.plusSeconds(1))))))
        .isEmpty();
  }

  @Test
  void aTokenWithoutSignatureIsRefused() {
    String[] parts = token.split("\\.");
    for (String header : new String[] {"{\"alg\":\"none\"}", "{\"alg\":\"None\"}", "{}"}) {
      assertThat(tokens.verify(base64(header) + "." + parts[1] + ".")).isEmpty();
    }
    assertThat(tokens.verify(parts[0] + "." + parts[1] + ".")).isEmpty();
  }

  /** Everybody has the public key: it must not do as a secret. */
  @Test
  void rejectsHmacTokenSignedWithPublicKey() {
    TokenSigningKey key = keys.signer();
    Key secret = new SecretKeySpec(key.pair().getPublic().getEncoded(), "HmacSHA256");
    Key publicKeyAsSecret =
        new SecretKeySpec(JwksServlet.toJson(keys).getBytes(UTF_8), "HmacSHA256");

    assertThat(tokens.verify(buildToken(HMAC, secret, key.id().toString(), _ -> {}))).isEmpty();
    assertThat(tokens.verify(buildToken(HMAC, publicKeyAsSecret, key.id().toString(), _ -> {})))
        .isEmpty();
  }

  @Test
  void jwksContainsNoPrivateKey() {
    keys.rotate();

    assertThat(JwksServlet.toJson(keys))
        .contains("\"kid\":\"" + keys.signer().id() + "\"", "\"crv\":\"P-256\"", "\"ES256\"")
        .doesNotContain("\"d\"");
  }

  @Test
  void rejectsMalformedTokens() {
    assertThat(tokens.verify("")).isEmpty();
    assertThat(tokens.verify("a.b.c")).isEmpty();
  }

  private String signWithOwnKey(Consumer<JwtClaims> customizer) {
    TokenSigningKey key = keys.signer();
    return buildToken("ES256", key.pair().getPrivate(), key.id().toString(), customizer);
  }

  /** A token with the claims of ours but for what is changed. */
  private String buildToken(String algorithm, Key key, String id, Consumer<JwtClaims> customizer) {
    JwtClaims claims = new JwtClaims();
    claims.setIssuer(AccessTokens.ISSUER);
    claims.setAudience(AccessTokens.AUDIENCE);
    claims.setSubject(session.user());
    claims.setClaim(AccessTokens.STAMP_CLAIM, session.stamp());
    claims.setClaim(AccessTokens.SESSION_CLAIM, session.id().toString());
    claims.setClaim(AccessTokens.SESSION_EXPIRY_CLAIM, session.ends().toEpochMilli());
    claims.setClaim(AccessTokens.RENEWAL_CLAIM, "digest");
    claims.setIssuedAt(nowPlus(Duration.ZERO));
    claims.setExpirationTime(nowPlus(Duration.ofMinutes(1)));
    customizer.accept(claims);
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmHeaderValue(algorithm);
    signature.setKeyIdHeaderValue(id);
    signature.setKey(key);
    signature.setPayload(claims.toJson());
    try {
      return signature.getCompactSerialization();
    } catch (JoseException failure) {
      throw new IllegalStateException(failure);
    }
  }

  private static JwtClaims parseClaims(String token) throws InvalidJwtException {
    String json = new String(Base64.getUrlDecoder().decode(token.split("\\.")[1]), UTF_8);
    return JwtClaims.parse(json);
  }

  private NumericDate nowPlus(Duration offset) {
    return NumericDate.fromMilliseconds(time.now().plus(offset).toEpochMilli());
  }

  private static String base64(String text) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(UTF_8));
  }
}
