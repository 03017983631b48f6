package org.failoverdashboard.web.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.nimbusds.jose.JOSEException;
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
import org.failoverdashboard.web.company.SignInRefusal;
import org.failoverdashboard.web.company.SignInRefusedException;
import org.failoverdashboard.web.oidc.OidcSettings.SettingsReader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the code exchange with valid and invalid ID tokens. */
final class OidcCodeExchangeTest {
  private static final URI BACK = URI.create("http://127.0.0.1:9080/oidc/callback");

  private static final JsonMapper JSON = new JsonMapper();

  private final FakeProvider fake = provider();
  private final OidcLoginState oidcLoginState = OidcLoginState.begin("/", Instant.EPOCH);
  private final OidcHttpClient http = http();
  private final List<String> lost = new ArrayList<>();
  private OidcProvider provider;

  @BeforeEach
  void discover() throws Exception {
    provider = OidcProvider.discover(fake.settings(), http);
  }

  @AfterEach
  void stop() {
    fake.close();
  }

  @Test
  void aValidTokenYieldsTheUser() throws Exception {
    fake.idToken = fake.signed(good().build());

    var vouched = new OidcClaimMapper(fake.settings()).toUser(exchange());

    assertThat(vouched.name()).isEqualTo("jane~company");
    assertThat(vouched.subject()).isEqualTo("4711");
    assertThat(vouched.grants()).hasSize(1);
    assertThat(fake.asked)
        .singleElement()
        .asString()
        .contains("code=c", "code_verifier=" + oidcLoginState.verifier());
  }

  @Test
  void aNewKeyOfTheProviderIsFound() throws Exception {
    fake.idToken = fake.signed(good().build());
    exchange();
    fake.rotate();
    fake.idToken = fake.signed(good().build());

    assertThat(exchange().claims().getSubject().getValue()).isEqualTo("4711");
  }

  @Test
  void whatTheProviderDidNotSignIsRefused() throws Exception {
    var other = new ECKeyGenerator(Curve.P_256).keyID("key-0").generate();
    refused(FakeProvider.signed(good().build(), other));
    refused(new PlainJWT(good().build()).serialize());
    SignedJWT confused =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("key-0").build(), good().build());
    confused.sign(new MACSigner(fake.key().toECPublicKey().getEncoded()));
    refused(confused.serialize());
    String signed = fake.signed(good().build());
    refused(signed.substring(0, signed.length() - 4) + "AAAA");
  }

  @Test
  void whatWasNotMadeForThisSignInIsRefused() throws Exception {
    refused(fake.signed(good().issuer("https://elsewhere.example.com").build()));
    refused(fake.signed(good().audience("another client").build()));
    refused(fake.signed(good().claim("nonce", "another").build()));
    refused(fake.signed(good().claim("nonce", null).build()));
    refused(fake.signed(good().expirationTime(new Date(0)).build()));
  }

  @Test
  void aCodeThatTheProviderDoesNotTakeIsDenied() {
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

    assertThat(refused.refusal()).isEqualTo(SignInRefusal.AWAY);
    assertThat(refused.detail()).contains(fake.place() + "/token is unavailable");
  }

  @Test
  void anIssuerMismatchIsReportedWithTheDiscoveryUrl() {
    fake.issuer = "https://elsewhere.example.com";
    assertThatThrownBy(() -> OidcProvider.discover(fake.settings(), http))
        .hasMessageContaining(fake.place() + "/.well-known/openid-configuration cannot be read")
        .hasMessageContaining("the reported issuer is https://elsewhere.example.com");

    fake.status = 404;
    assertThatThrownBy(() -> OidcProvider.discover(fake.settings(), http))
        .hasMessageContaining("status 404");
  }

  @Test
  void whoHasNoGroupOrNoNameIsRefused() throws Exception {
    assertThat(claimed("groups", null)).isEqualTo(SignInRefusal.NO_ROLE);
    assertThat(claimed("groups", "cleaners")).isEqualTo(SignInRefusal.NO_ROLE);
    assertThat(claimed("preferred_username", null)).isEqualTo(SignInRefusal.NO_NAME);
    assertThat(claimed("preferred_username", "a<b>")).isEqualTo(SignInRefusal.NO_NAME);
    assertThat(claimed("preferred_username", "x~y")).isEqualTo(SignInRefusal.NO_NAME);
    assertThat(claimed("preferred_username", "x  y")).isEqualTo(SignInRefusal.NO_NAME);
    assertThat(claimed("preferred_username", "x#y")).isEqualTo(SignInRefusal.NO_NAME);
    assertThat(claimed("preferred_username", "x\ny")).isEqualTo(SignInRefusal.NO_NAME);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Jane.O'Brien@example.com", "Renée van der Berg", "सीता", "jane!^_+-1"})
  void acceptsTheUsernamesThatProvidersAllow(String name) throws Exception {
    fake.idToken = fake.signed(good().claim("preferred_username", name).build());

    assertThat(new OidcClaimMapper(fake.settings()).toUser(exchange()).name())
        .isEqualTo(name.toLowerCase(Locale.ROOT) + "~company");
  }

  /**
   * Whoever sets what docs/operations/authentication.md says of a provider. It tells in the ID
   * token and by UserInfo what its manual says, each claim to whoever asks for the scope before it.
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
  void peopleOfEachProviderComeInAsThePageSays(String name, String token, String userInfo)
      throws Exception {
    for (BinaryOperator<String> choice :
        List.<BinaryOperator<String>>of((first, last) -> first, (first, last) -> last)) {
      Map<String, String> given = shown("**Keycloak", choice);
      given.putAll(shown("- **" + name, choice));
      given.put("FAILOVER_OIDC_ISSUER", fake.issuer);
      given.put("FAILOVER_OIDC_CLIENT_ID", FakeProvider.CLIENT);
      given.put("FAILOVER_SECRET_KEY", "a key");
      var read = SettingsReader.read(setting -> Optional.ofNullable(given.get(setting)));
      assertThat(read.wrong()).isEmpty();
      OidcSettings settings = read.settings().orElseThrow();
      fake.idToken =
          fake.signed(
              fake.claims(told(token, settings.scopes()))
                  .claim("nonce", oidcLoginState.nonce())
                  .build());
      Map<String, Object> more = told(userInfo, settings.scopes());
      more.put("sub", "4711");
      fake.userInfo = JSON.writeValueAsString(more);

      var verifiedIdToken =
          new OidcCodeExchange(settings, http)
              .exchange(provider, new AuthorizationCode("c"), oidcLoginState, BACK);

      assertThat(new OidcClaimMapper(settings).toUser(verifiedIdToken).name()).startsWith("jane");
    }
  }

  private static Map<String, Object> told(String claims, List<String> scopes) throws IOException {
    Map<String, Object> told = new HashMap<>();
    JSON.readTree(claims)
        .properties()
        .forEach(claim -> {
          String[] parts = claim.getKey().split("/", 2);
          if (scopes.contains(parts[0])) {
            told.put(parts[1], JSON.convertValue(claim.getValue(), Object.class));
          }
        });
    return told;
  }

  /**
   * @param choice where the page offers two values for one thing
   */
  private static Map<String, String> shown(String from, BinaryOperator<String> choice)
      throws IOException {
    String page = Files.readString(Path.of("../docs/operations/authentication.md"));
    String part = page.substring(page.indexOf(from) + 1).split("\n(- \\*\\*|#)", 2)[0];
    return Pattern.compile("(FAILOVER_\\w+)=([^`\n]+)")
        .matcher(part)
        .results()
        .collect(
            Collectors.toMap(
                found -> found.group(1), found -> found.group(2), choice, HashMap::new));
  }

  /** As Authelia, GitLab and Zitadel do it. */
  @Test
  void missingClaimsAreFetchedFromUserInfo() throws Exception {
    fake.idToken =
        fake.signed(good().claim("groups", null).claim("preferred_username", null).build());
    fake.userInfo =
        "{\"sub\":\"4711\",\"preferred_username\":\"jane\",\"groups\":[\"dba\"],\"iss\":\"x\"}";

    assertThat(new OidcClaimMapper(fake.settings()).toUser(exchange()).name())
        .isEqualTo("jane~company");

    fake.userInfo = fake.userInfo.replace("4711", "somebody else");
    assertThat(claimed("preferred_username", null)).isEqualTo(SignInRefusal.NO_NAME);
  }

  /** Administrators have to see why. */
  @ParameterizedTest
  @ValueSource(ints = {401, 403, 404})
  void aRejectedUserInfoRequestIsReportedWithItsStatus(int status) throws Exception {
    fake.idToken = fake.signed(good().claim("groups", null).build());
    fake.withoutUserInfo = status;
    var verifiedIdToken = exchange();

    assertThatThrownBy(() -> new OidcClaimMapper(fake.settings()).toUser(verifiedIdToken))
        .hasMessageContaining("The claim groups names no group")
        .hasMessageContaining("/userinfo returned no claims for this user: status " + status);
  }

  /**
   * Whoever seems to have no group loses all sessions; a provider that is ill says no such thing.
   */
  @ParameterizedTest
  @ValueSource(ints = {429, 500, 503})
  void aUserInfoServerErrorMeansUnavailable(int status) throws Exception {
    fake.idToken = fake.signed(good().claim("groups", null).build());
    fake.withoutUserInfo = status;

    SignInRefusedException refused =
        catchThrowableOfType(SignInRefusedException.class, this::exchange);

    assertThat(refused.refusal()).isEqualTo(SignInRefusal.AWAY);
    assertThat(refused.detail()).contains("/userinfo is unavailable", "status " + status);
  }

  @Test
  void aTokenEndpointServerErrorMeansUnavailable() {
    fake.status = 503;

    assertThat(catchThrowableOfType(SignInRefusedException.class, this::exchange).refusal())
        .isEqualTo(SignInRefusal.AWAY);
  }

  /** As Zitadel names roles: each with the organisations that gave it. */
  @Test
  void rolesMayBeTheFieldsOfAnObject() throws Exception {
    String claim = "urn:zitadel:iam:org:project:roles";
    fake.idToken =
        fake.signed(
            good()
                .claim("groups", null)
                .claim(claim, Map.of("dba", Map.of("2718", "company.example.com")))
                .build());

    assertThat(new OidcClaimMapper(fake.settings(claim)).toUser(exchange()).grants()).hasSize(1);
  }

  /** As Entra ID marks it, in both ways. */
  @Test
  void aGroupOverageDoesNotRevokePermissions() throws Exception {
    for (var marked :
        Map.of("_claim_names", Map.of("groups", "src1"), "hasgroups", true).entrySet()) {
      fake.idToken =
          fake.signed(
              good().claim("groups", null).claim(marked.getKey(), marked.getValue()).build());

      assertThat(received()).isEqualTo(SignInRefusal.TOO_MANY_GROUPS);
      assertThat(lost).isEmpty();
    }
    fake.idToken = fake.signed(good().claim("groups", null).build());

    assertThat(received()).isEqualTo(SignInRefusal.NO_ROLE);
    assertThat(lost).containsExactly("4711");
  }

  private SignInRefusal received() throws SignInRefusedException {
    var verifiedIdToken = exchange();
    ExternalUserService known =
        new ExternalUserService() {
          @Override
          public RegistrationResult register(ExternalUser who) {
            throw new AssertionError(who);
          }

          @Override
          public void revokeAllPermissions(String issuer, String subject) {
            lost.add(subject);
          }
        };
    return catchThrowableOfType(
            SignInRefusedException.class,
            () -> OidcCallbackServlet.toUser(ready(), verifiedIdToken, known))
        .refusal();
  }

  /** Groups that are left out say nothing where roles of the application give rights. */
  @Test
  void whoLostTheRoleOfTheApplicationHasLostTheirRights() throws Exception {
    fake.idToken = fake.signed(good().claim("groups", null).claim("hasgroups", true).build());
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
  void whoIsInManyGroupsSignsOutThereWithoutTheWholeToken() throws Exception {
    String few = fake.signed(good().build());
    String many = fake.signed(good().claim("groups", "g".repeat(3_000)).build());

    assertThat(signingOut(few)).contains("id_token_hint=" + few);
    assertThat(signingOut(many))
        .doesNotContain("id_token_hint")
        .contains("client_id=failover", "post_logout_redirect_uri=http%3A%2F%2F127.0.0.1");
  }

  private String signingOut(String token) throws Exception {
    return OidcSignOut.logoutUri(ready(), token, BACK).orElseThrow().toString();
  }

  private OidcConfiguration.OidcClient ready() {
    return new OidcConfiguration.OidcClient(
        fake.settings(),
        new OidcProvider.DiscoveryCache(() -> provider, new SystemTime()),
        new OidcCodeExchange(fake.settings(), http),
        new OidcClaimMapper(fake.settings()));
  }

  private SignInRefusal claimed(String claim, @Nullable String value) throws Exception {
    fake.idToken = fake.signed(good().claim(claim, value).build());
    var verifiedIdToken = exchange();
    return catchThrowableOfType(
            SignInRefusedException.class,
            () -> new OidcClaimMapper(fake.settings()).toUser(verifiedIdToken))
        .refusal();
  }

  private void refused(String token) {
    fake.idToken = token;
    SignInRefusedException refused =
        catchThrowableOfType(SignInRefusedException.class, this::exchange);
    assertThat(refused).isNotNull();
    assertThat(refused.refusal()).isEqualTo(SignInRefusal.INVALID);
  }

  private OidcCodeExchange.VerifiedIdToken exchange() throws SignInRefusedException {
    return new OidcCodeExchange(fake.settings(), http)
        .exchange(provider, new AuthorizationCode("c"), oidcLoginState, BACK);
  }

  private JWTClaimsSet.Builder good() {
    return fake.claims(
        Map.of(
            "nonce",
            oidcLoginState.nonce(),
            "preferred_username",
            "Jane",
            "groups",
            List.of("dba")));
  }

  private static FakeProvider provider() {
    try {
      return new FakeProvider();
    } catch (IOException | JOSEException failed) {
      throw new AssertionError(failed);
    }
  }

  private static OidcHttpClient http() {
    try {
      return OidcHttpClient.trusting(Optional.empty());
    } catch (IOException failed) {
      throw new AssertionError(failed);
    }
  }
}
