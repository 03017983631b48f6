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
  private static final String COOKIE =
      "failover_token=%s; Path=/; Secure; HttpOnly; SameSite=Strict; Max-Age=43200;"
          + " Expires=Tue, 01 Dec 2026 12:00:00 GMT";

  private final ManualTime time = new ManualTime();
  private final FakeKeys keys = new FakeKeys();
  private final AccessTokens tokens = new AccessTokens(keys, UUID::randomUUID, time);
  private final Session session =
      new Session(new UUID(0, 1), "jane", 7, time.now().plus(SessionService.MAX_LIFETIME));
  private final AccessTokens.Payload jane = new AccessTokens.Payload(session, "digest");
  private final String token = tokens.issue(jane, VIEWER);

  @Test
  void aTokenNamesItsSessionForTenMinutes() {
    time.pass(TokenSigningKeys.TOKEN_LIFE);

    assertThat(tokens.verify(token)).contains(jane);
  }

  @Test
  void aTokenIsNoGoodAfterItsEndButForSomeSecondsOfAClockThatIsLate() {
    time.pass(TokenSigningKeys.TOKEN_LIFE.plus(TokenSigningKeys.CLOCK_SKEW).minusSeconds(1));
    assertThat(tokens.verify(token)).isPresent();

    time.pass(Duration.ofSeconds(1));

    assertThat(tokens.verify(token)).isEmpty();
  }

  @Test
  void noTokenIsGoodLongerThanItsSession() {
    time.pass(SessionService.MAX_LIFETIME.minusSeconds(1));
    String last = tokens.issue(jane, VIEWER);
    assertThat(tokens.verify(last)).isPresent();
    assertThat(tokens.verifyAllowingExpired(token)).isPresent();

    time.pass(Duration.ofSeconds(1));

    assertThat(tokens.verify(last)).isEmpty();
    assertThat(tokens.verifyAllowingExpired(token)).isEmpty();
  }

  @Test
  void othersReadNameRolesAndANumberByMicroProfileJwt() throws Exception {
    JwtClaims claims = told(token);

    assertThat(claims.getStringClaimValue("upn")).isEqualTo("jane");
    assertThat(claims.getSubject()).isEqualTo("jane");
    assertThat(claims.getStringListClaimValue("groups")).containsExactly("viewer");
    assertThat(claims.getJwtId())
        .isNotBlank()
        .isNotEqualTo(told(tokens.issue(jane, VIEWER)).getJwtId());
  }

  /** A name as long as a provider may send it, and more roles than fit. */
  @Test
  void aTokenFitsIntoACookieWhateverRolesSomebodyHas() throws Exception {
    List<String> many = IntStream.range(0, 500).mapToObj(i -> "operator:cluster-" + i).toList();
    Session longest =
        new Session(new UUID(0, 1), "\u597d".repeat(100) + "~company", 7, session.ends());

    String full = tokens.issue(new AccessTokens.Payload(longest, "x".repeat(64)), new Groups(many));

    assertThat(COOKIE.formatted(full)).hasSizeBetween(4_000, 4_096);
    assertThat(told(full).getStringListClaimValue("groups"))
        .hasSizeGreaterThan(50)
        .isEqualTo(many.subList(0, told(full).getStringListClaimValue("groups").size()));
    assertThat(tokens.verify(full)).isPresent();
  }

  @Test
  void aTokenCountsUntilItsKeyIsForgotten() {
    keys.another();
    assertThat(tokens.verify(token)).contains(jane);
    assertThat(tokens.verify(tokens.issue(jane, VIEWER))).contains(jane);

    keys.forgetOldest();

    assertThat(tokens.verify(token)).isEmpty();
    assertThat(tokens.verifyAllowingExpired(token)).isEmpty();
  }

  /** With another pair under the same name no signature is right: so nobody looked at it again. */
  @Test
  void theSignatureOfATokenIsVerifiedOnceAMinute() {
    assertThat(tokens.verify(token)).contains(jane);
    keys.exchangePair();

    time.pass(Duration.ofSeconds(59));
    assertThat(tokens.verify(token)).contains(jane);
    assertThat(tokens.verify(token.substring(0, token.length() - 4) + "AAAA")).isEmpty();

    time.pass(Duration.ofSeconds(1));
    assertThat(tokens.verify(token)).isEmpty();
  }

  @Test
  void aTokenThatWasVerifiedIsRefusedOnceItHasEnded() {
    time.pass(TokenSigningKeys.TOKEN_LIFE.plus(TokenSigningKeys.CLOCK_SKEW).minusSeconds(1));
    assertThat(tokens.verify(token)).contains(jane);

    time.pass(Duration.ofSeconds(1));

    assertThat(tokens.verify(token)).isEmpty();
    assertThat(tokens.verifyAllowingExpired(token)).contains(jane);
    assertThat(tokens.verify(token)).isEmpty();
  }

  @Test
  void anotherInstallationsTokenIsRefusedUnderAnyNameOfItsKey() {
    assertThat(
            tokens.verify(
                new AccessTokens(new FakeKeys(), UUID::randomUUID, time).issue(jane, VIEWER)))
        .isEmpty();
    Key stranger = FakeKeys.pair().getPrivate();

    assertThat(tokens.verify(made("ES256", stranger, keys.signer().id().toString(), _ -> {})))
        .isEmpty();
    assertThat(tokens.verify(made("ES256", stranger, "../../dev/null", _ -> {}))).isEmpty();
  }

  @Test
  void whatOurOwnKeySignedForOthersOrWithoutAnEndIsRefused() {
    assertThat(tokens.verify(ours(_ -> {}))).contains(jane);

    assertThat(tokens.verify(ours(claims -> claims.setAudience("elsewhere")))).isEmpty();
    assertThat(tokens.verify(ours(claims -> claims.setIssuer("elsewhere")))).isEmpty();
    assertThat(tokens.verify(ours(claims -> claims.unsetClaim("exp")))).isEmpty();
    assertThat(tokens.verify(ours(claims -> claims.unsetClaim("iat")))).isEmpty();
    assertThat(tokens.verify(ours(claims -> claims.unsetClaim("sub")))).isEmpty();
    assertThat(tokens.verify(ours(claims -> claims.unsetClaim("sid")))).isEmpty();
    assertThat(tokens.verify(ours(claims -> claims.setClaim("sid", "nonsense")))).isEmpty();
    assertThat(tokens.verify(ours(claims -> claims.setClaim("stamp", "seven")))).isEmpty();
  }

  @Test
  void aTokenOfAnInstanceWhoseClockIsFarAheadIsRefused() {
    assertThat(tokens.verify(ours(claims -> claims.setIssuedAt(in(TokenSigningKeys.CLOCK_SKEW)))))
        .isPresent();
    assertThat(
            tokens.verify(
                ours(claims -> claims.setIssuedAt(in(TokenSigningKeys.CLOCK_SKEW.plusSeconds(1))))))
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
  void aTokenSignedByThePublicKeyAsIfItWereASecretIsRefused() {
    TokenSigningKey key = keys.signer();
    Key secret = new SecretKeySpec(key.pair().getPublic().getEncoded(), "HmacSHA256");
    Key published = new SecretKeySpec(JwksServlet.text(keys).getBytes(UTF_8), "HmacSHA256");

    assertThat(tokens.verify(made(HMAC, secret, key.id().toString(), _ -> {}))).isEmpty();
    assertThat(tokens.verify(made(HMAC, published, key.id().toString(), _ -> {}))).isEmpty();
  }

  @Test
  void whatIsPublishedHoldsNoPrivateKey() {
    keys.another();

    assertThat(JwksServlet.text(keys))
        .contains("\"kid\":\"" + keys.signer().id() + "\"", "\"crv\":\"P-256\"", "\"ES256\"")
        .doesNotContain("\"d\"");
  }

  @Test
  void nonsenseIsRefused() {
    assertThat(tokens.verify("")).isEmpty();
    assertThat(tokens.verify("a.b.c")).isEmpty();
  }

  private String ours(Consumer<JwtClaims> change) {
    TokenSigningKey key = keys.signer();
    return made("ES256", key.pair().getPrivate(), key.id().toString(), change);
  }

  /** A token with the claims of ours but for what is changed. */
  private String made(String algorithm, Key key, String id, Consumer<JwtClaims> change) {
    JwtClaims claims = new JwtClaims();
    claims.setIssuer(AccessTokens.ISSUER);
    claims.setAudience(AccessTokens.AUDIENCE);
    claims.setSubject(session.person());
    claims.setClaim(AccessTokens.STAMP, session.stamp());
    claims.setClaim(AccessTokens.SESSION, session.id().toString());
    claims.setClaim(AccessTokens.SESSION_ENDS, session.ends().toEpochMilli());
    claims.setClaim(AccessTokens.RENEWAL, "digest");
    claims.setIssuedAt(in(Duration.ZERO));
    claims.setExpirationTime(in(Duration.ofMinutes(1)));
    change.accept(claims);
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmHeaderValue(algorithm);
    signature.setKeyIdHeaderValue(id);
    signature.setKey(key);
    signature.setPayload(claims.toJson());
    try {
      return signature.getCompactSerialization();
    } catch (JoseException unusable) {
      throw new IllegalStateException(unusable);
    }
  }

  private static JwtClaims told(String token) throws InvalidJwtException {
    String json = new String(Base64.getUrlDecoder().decode(token.split("\\.")[1]), UTF_8);
    return JwtClaims.parse(json);
  }

  private NumericDate in(Duration later) {
    return NumericDate.fromMilliseconds(time.now().plus(later).toEpochMilli());
  }

  private static String base64(String text) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(UTF_8));
  }
}
