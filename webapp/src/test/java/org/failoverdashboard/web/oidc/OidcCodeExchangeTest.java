package org.failoverdashboard.web.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.failoverdashboard.access.api.ExternalUser;
import org.failoverdashboard.access.api.ExternalUserService;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.web.oidc.OidcSettings.SettingsReader;
import org.failoverdashboard.web.sso.SignInRefusal;
import org.failoverdashboard.web.sso.SignInRefusedException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the code exchange with valid and invalid ID tokens. */
final class OidcCodeExchangeTest {
  private static final URI CALLBACK_URI = URI.create("http://127.0.0.1:9080/oidc/callback");

  private static final JsonMapper JSON = new JsonMapper();

  private final FakeProvider fake;
  private final OidcLoginState oidcLoginState = OidcLoginState.create("/", Instant.EPOCH);
  private final OidcHttpClient http;
  private final List<String> revokedSubjects = new ArrayList<>();
  private final OidcProvider provider;

  OidcCodeExchangeTest() throws Exception {
    fake = new FakeProvider();
    http = OidcHttpClient.withTrustedCa(Optional.empty());
    provider = OidcProvider.discover(fake.settings(), http);
  }

  @AfterEach
  void stop() {
    fake.close();
  }

  @Test
  void aValidTokenYieldsTheUser() throws Exception {
    fake.idToken = fake.sign(validClaims().build());

    var user = new OidcClaimMapper(fake.settings()).toUser(exchange());

    assertThat(user.name()).isEqualTo("jane~company");
    assertThat(user.subject()).isEqualTo("4711");
    assertThat(user.grants()).hasSize(1);
    assertThat(fake.tokenRequests)
        .singleElement()
        .asString()
        .contains("code=c", "code_verifier=" + oidcLoginState.verifier());
  }

  @Test
  void fetchesRotatedProviderKey() throws Exception {
    fake.idToken = fake.sign(validClaims().build());
    exchange();
    fake.rotateKey();
    fake.idToken = fake.sign(validClaims().build());

    assertThat(exchange().claims().getSubject().getValue()).isEqualTo("4711");
  }

  @Test
  void rejectsTokenNotSignedByProvider() throws Exception {
    var other = new ECKeyGenerator(Curve.P_256).keyID("key-0").generate();
    assertRejected(FakeProvider.sign(validClaims().build(), other));
    assertRejected(new PlainJWT(validClaims().build()).serialize());
    SignedJWT hmacToken =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("key-0").build(),
            validClaims().build());
    hmacToken.sign(new MACSigner(fake.currentKey().toECPublicKey().getEncoded()));
    assertRejected(hmacToken.serialize());
    String signedToken = fake.sign(validClaims().build());
    assertRejected(signedToken.substring(0, signedToken.length() - 4) + "AAAA");
  }

  @Test
  void rejectsTokenIssuedForAnotherSignIn() throws Exception {
    assertRejected(fake.sign(validClaims().issuer("https://elsewhere.example.com").build()));
    assertRejected(fake.sign(validClaims().audience("another client").build()));
    assertRejected(fake.sign(validClaims().claim("nonce", "another").build()));
    assertRejected(fake.sign(validClaims().claim("nonce", null).build()));
    assertRejected(fake.sign(validClaims().expirationTime(new Date(0)).build()));
  }

  @Test
  void codeRejectedByProviderDeniesSignIn() {
    fake.status = 400;

    SignInRefusedException refused =
        catchThrowableOfType(SignInRefusedException.class, this::exchange);

    assertThat(refused.refusal()).isEqualTo(SignInRefusal.DENIED);
    assertThat(refused.detail()).contains("invalid_grant").doesNotContain("who cares");
  }

  @Test
  void anUnreachableProviderIsReported() {
    fake.close();

    SignInRefusedException refused =
        catchThrowableOfType(SignInRefusedException.class, this::exchange);

    assertThat(refused.refusal()).isEqualTo(SignInRefusal.PROVIDER_UNAVAILABLE);
    assertThat(refused.detail()).contains(fake.baseUrl() + "/token is unavailable");
  }

  @Test
  void anIssuerMismatchIsReportedWithTheDiscoveryUrl() {
    fake.issuer = "https://elsewhere.example.com";
    assertThatThrownBy(() -> OidcProvider.discover(fake.settings(), http))
        .hasMessageContaining(fake.baseUrl() + "/.well-known/openid-configuration cannot be read")
        .hasMessageContaining("the reported issuer is https://elsewhere.example.com");

    fake.status = 404;
    assertThatThrownBy(() -> OidcProvider.discover(fake.settings(), http))
        .hasMessageContaining("status 404");
  }

  @Test
  void rejectsUserWithoutGroupOrName() throws Exception {
    assertThat(refusalForClaim("groups", null)).isEqualTo(SignInRefusal.NO_ROLE);
    assertThat(refusalForClaim("groups", "cleaners")).isEqualTo(SignInRefusal.NO_ROLE);
    assertThat(refusalForClaim("preferred_username", null)).isEqualTo(SignInRefusal.NO_NAME);
    assertThat(refusalForClaim("preferred_username", "a<b>")).isEqualTo(SignInRefusal.NO_NAME);
    assertThat(refusalForClaim("preferred_username", "x~y")).isEqualTo(SignInRefusal.NO_NAME);
    assertThat(refusalForClaim("preferred_username", "x  y")).isEqualTo(SignInRefusal.NO_NAME);
    assertThat(refusalForClaim("preferred_username", "x#y")).isEqualTo(SignInRefusal.NO_NAME);
    assertThat(refusalForClaim("preferred_username", "x\ny")).isEqualTo(SignInRefusal.NO_NAME);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Jane.O'Brien@example.com", "Renée van der Berg", "सीता", "jane!^_+-1"})
  void acceptsTheUsernamesThatProvidersAllow(String name) throws Exception {
    fake.idToken = fake.sign(validClaims().claim("preferred_username", name).build());

    assertThat(new OidcClaimMapper(fake.settings()).toUser(exchange()).name())
        .isEqualTo(name.toLowerCase(Locale.ROOT) + "~company");
  }

  /**
   * Uses the settings that docs/operations/authentication.md gives for each provider. The fake
   * returns the ID token and UserInfo claims from that provider's manual. Each claim requires the
   * scope that precedes it.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Entra ID | {"profile/preferred_username":"jane","openid/hasgroups":true,"openid/roles":["dba"]} | {}
          Okta     | {"groups/groups":["dba"]}                 | {"profile/preferred_username":"jane"}
          Authelia | {}                                        | {"profile/preferred_username":"jane","groups/groups":["dba"]}
          GitLab   | {"openid/groups_direct":["company/dba"]}  | {"profile/preferred_username":"jane","openid/groups":["company/dba"]}
          Zitadel  | {}                                        | {"profile/preferred_username":"jane","openid/urn:zitadel:iam:org:project:roles":{"dba":{"2718":"example.com"}}}
          Google   | {"email/email":"jane@example.com","openid/hd":"example.com"} | {}
          """)
  void documentedSettingsSignInUserForEachProvider(String name, String token, String userInfo)
      throws Exception {
    for (BinaryOperator<String> choice :
        List.<BinaryOperator<String>>of((first, last) -> first, (first, last) -> last)) {
      Map<String, String> environment = documentedSettings("**Keycloak", choice);
      environment.putAll(documentedSettings("- **" + name, choice));
      environment.put("FAILOVER_OIDC_ISSUER", fake.issuer);
      environment.put("FAILOVER_OIDC_CLIENT_ID", FakeProvider.CLIENT_ID);
      environment.put("FAILOVER_SECRET_KEY", "a key");
      var read = SettingsReader.read(setting -> Optional.ofNullable(environment.get(setting)));
      assertThat(read.wrong()).isEmpty();
      OidcSettings settings = read.settings().orElseThrow();
      fake.idToken =
          fake.sign(
              fake.claims(claimsForScopes(token, settings.scopes()))
                  .claim("nonce", oidcLoginState.nonce())
                  .build());
      Map<String, Object> extraClaims = claimsForScopes(userInfo, settings.scopes());
      extraClaims.put("sub", "4711");
      fake.userInfo = JSON.writeValueAsString(extraClaims);

      var verifiedIdToken =
          new OidcCodeExchange(settings, http)
              .exchange(provider, new AuthorizationCode("c"), oidcLoginState, CALLBACK_URI);

      assertThat(new OidcClaimMapper(settings).toUser(verifiedIdToken).name()).startsWith("jane");
    }
  }

  private static Map<String, Object> claimsForScopes(String claims, List<String> scopes)
      throws IOException {
    Map<String, Object> granted = new HashMap<>();
    JSON.readTree(claims)
        .properties()
        .forEach(claim -> {
          String[] parts = claim.getKey().split("/", 2);
          if (scopes.contains(parts[0])) {
            granted.put(parts[1], JSON.convertValue(claim.getValue(), Object.class));
          }
        });
    return granted;
  }

  /**
   * @param choice where the page offers two values for one thing
   */
  private static Map<String, String> documentedSettings(String from, BinaryOperator<String> choice)
      throws IOException {
    String page = Files.readString(Path.of("../docs/operations/authentication.md"));
    String section = page.substring(page.indexOf(from) + 1).split("\n(- \\*\\*|#)", 2)[0];
    return Pattern.compile("(FAILOVER_\\w+)=([^`\n]+)")
        .matcher(section)
        .results()
        .collect(
            Collectors.toMap(
                match -> match.group(1), match -> match.group(2), choice, HashMap::new));
  }

  /** As Authelia, GitLab and Zitadel do it. */
  @Test
  void missingClaimsAreFetchedFromUserInfo() throws Exception {
    fake.idToken =
        fake.sign(validClaims().claim("groups", null).claim("preferred_username", null).build());
    fake.userInfo =
        "{\"sub\":\"4711\",\"preferred_username\":\"jane\",\"groups\":[\"dba\"],\"iss\":\"x\"}";

    assertThat(new OidcClaimMapper(fake.settings()).toUser(exchange()).name())
        .isEqualTo("jane~company");

    fake.userInfo = fake.userInfo.replace("4711", "another subject");
    assertThat(refusalForClaim("preferred_username", null)).isEqualTo(SignInRefusal.NO_NAME);
  }

  /** Administrators have to see why. */
  @ParameterizedTest
  @ValueSource(ints = {401, 403, 404})
  void aRejectedUserInfoRequestIsReportedWithItsStatus(int status) throws Exception {
    fake.idToken = fake.sign(validClaims().claim("groups", null).build());
    fake.userInfoErrorStatus = status;
    var verifiedIdToken = exchange();

    assertThatThrownBy(() -> new OidcClaimMapper(fake.settings()).toUser(verifiedIdToken))
        .hasMessageContaining("The claim groups names no group")
        .hasMessageContaining("/userinfo returned no claims for this user: status " + status);
  }

  /**
   * A user without groups loses all sessions, so a provider failure must not be read as an empty
   * group list.
   */
  @ParameterizedTest
  @ValueSource(ints = {429, 500, 503})
  void userInfoServerErrorReportsProviderAsUnavailable(int status) throws Exception {
    fake.idToken = fake.sign(validClaims().claim("groups", null).build());
    fake.userInfoErrorStatus = status;

    SignInRefusedException refused =
        catchThrowableOfType(SignInRefusedException.class, this::exchange);

    assertThat(refused.refusal()).isEqualTo(SignInRefusal.PROVIDER_UNAVAILABLE);
    assertThat(refused.detail()).contains("/userinfo is unavailable", "status " + status);
  }

  @Test
  void tokenEndpointServerErrorReportsProviderAsUnavailable() {
    fake.status = 503;

    assertThat(catchThrowableOfType(SignInRefusedException.class, this::exchange).refusal())
        .isEqualTo(SignInRefusal.PROVIDER_UNAVAILABLE);
  }

  /** As Zitadel names roles: each with the organisations that gave it. */
  @Test
  void readsRolesFromFieldNamesOfObjectClaim() throws Exception {
    String claim = "urn:zitadel:iam:org:project:roles";
    fake.idToken =
        fake.sign(
            validClaims()
                .claim("groups", null)
                .claim(claim, Map.of("dba", Map.of("2718", "company.example.com")))
                .build());

    assertThat(new OidcClaimMapper(fake.settings(claim)).toUser(exchange()).grants()).hasSize(1);
  }

  /** As Entra ID marks it, in both ways. */
  @Test
  void groupOverageClaimDoesNotRevokePermissions() throws Exception {
    for (var overageClaim :
        Map.of("_claim_names", Map.of("groups", "src1"), "hasgroups", true).entrySet()) {
      fake.idToken =
          fake.sign(
              validClaims()
                  .claim("groups", null)
                  .claim(overageClaim.getKey(), overageClaim.getValue())
                  .build());

      assertThat(signInRefusal()).isEqualTo(SignInRefusal.TOO_MANY_GROUPS);
      assertThat(revokedSubjects).isEmpty();
    }
    fake.idToken = fake.sign(validClaims().claim("groups", null).build());

    assertThat(signInRefusal()).isEqualTo(SignInRefusal.NO_ROLE);
    assertThat(revokedSubjects).containsExactly("4711");
  }

  private SignInRefusal signInRefusal() throws SignInRefusedException {
    var verifiedIdToken = exchange();
    ExternalUserService userService =
        new ExternalUserService() {
          @Override
          public RegistrationResult register(ExternalUser user) {
            throw new AssertionError(user);
          }

          @Override
          public void revokeAllPermissions(String issuer, String subject) {
            revokedSubjects.add(subject);
          }
        };
    return catchThrowableOfType(
            SignInRefusedException.class,
            () -> OidcCallbackServlet.toUser(readyClient(), verifiedIdToken, userService))
        .refusal();
  }

  /** An omitted groups claim is irrelevant when application roles grant the privileges. */
  @Test
  void losingTheApplicationRoleRevokesPermissions() throws Exception {
    fake.idToken = fake.sign(validClaims().claim("groups", null).claim("hasgroups", true).build());
    var verifiedIdToken = exchange();

    assertThat(
            catchThrowableOfType(
                    SignInRefusedException.class,
                    () -> new OidcClaimMapper(fake.settings("roles")).toUser(verifiedIdToken))
                .refusal())
        .isEqualTo(SignInRefusal.NO_ROLE);
  }

  /** Providers and what stands before them read addresses of some thousand characters only. */
  @Test
  void signOutOmitsOversizedIdToken() throws Exception {
    String smallToken = fake.sign(validClaims().build());
    String largeToken = fake.sign(validClaims().claim("groups", "g".repeat(3_000)).build());

    assertThat(logoutUrl(smallToken)).contains("id_token_hint=" + smallToken);
    assertThat(logoutUrl(largeToken))
        .doesNotContain("id_token_hint")
        .contains("client_id=failover", "post_logout_redirect_uri=http%3A%2F%2F127.0.0.1");
  }

  private String logoutUrl(String token) throws Exception {
    return OidcSignOut.logoutUri(readyClient(), token, CALLBACK_URI).orElseThrow().toString();
  }

  private OidcConfiguration.OidcClient readyClient() {
    return new OidcConfiguration.OidcClient(
        fake.settings(),
        new OidcProvider.DiscoveryCache(() -> provider, new SystemTime()),
        new OidcCodeExchange(fake.settings(), http),
        new OidcClaimMapper(fake.settings()));
  }

  private SignInRefusal refusalForClaim(String claim, @Nullable String value) throws Exception {
    fake.idToken = fake.sign(validClaims().claim(claim, value).build());
    var verifiedIdToken = exchange();
    return catchThrowableOfType(
            SignInRefusedException.class,
            () -> new OidcClaimMapper(fake.settings()).toUser(verifiedIdToken))
        .refusal();
  }

  private void assertRejected(String token) {
    fake.idToken = token;
    SignInRefusedException refused =
        catchThrowableOfType(SignInRefusedException.class, this::exchange);
    assertThat(refused).isNotNull();
    assertThat(refused.refusal()).isEqualTo(SignInRefusal.INVALID);
  }

  private OidcCodeExchange.VerifiedIdToken exchange() throws SignInRefusedException {
    return new OidcCodeExchange(fake.settings(), http)
        .exchange(provider, new AuthorizationCode("c"), oidcLoginState, CALLBACK_URI);
  }

  private JWTClaimsSet.Builder validClaims() {
    return fake.claims(
        Map.of(
            "nonce",
            oidcLoginState.nonce(),
            "preferred_username",
            "Jane",
            "groups",
            List.of("dba")));
  }
}
