package org.failoverdashboard.web.oidc;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.AuthenticationResponse;
import com.nimbusds.openid.connect.sdk.AuthenticationResponseParser;
import com.nimbusds.openid.connect.sdk.AuthenticationSuccessResponse;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.Prompt;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.web.oidc.OidcConfiguration.OidcClient;
import org.failoverdashboard.web.sso.SignInRefusal;
import org.failoverdashboard.web.sso.SignInRefusedException;
import org.jspecify.annotations.Nullable;

/**
 * The state of one OIDC sign-in (OpenID Connect Core 1.0, 3.1, with PKCE, RFC 7636), from {@link
 * OidcSignInServlet} to {@link OidcCallbackServlet}. It is kept in an encrypted cookie, so any
 * instance can complete it and abandoned sign-ins need no storage.
 *
 * @param state binds the callback URL to this browser
 * @param nonce binds the ID token to this sign-in
 * @param verifier the PKCE code verifier
 * @param next the redirect path after sign-in; empty for the overview
 * @param begunMs the start time in epoch milliseconds
 */
record OidcLoginState(String state, String nonce, String verifier, String next, long begunMs) {
  private static final Duration LIFETIME = Duration.ofMinutes(10);
  private static final String COOKIE_NAME = "failover_journey";

  /** Binds the ciphertext to this purpose. */
  private static final UUID ENCRYPTION_CONTEXT =
      UUID.fromString("6f696463-6a6f-8572-8e65-790000000001");

  private static final ObjectMapper JSON = new ObjectMapper();

  static OidcLoginState create(String next, Instant now) {
    return new OidcLoginState(
        new State().getValue(),
        new Nonce().getValue(),
        new CodeVerifier().getValue(),
        next,
        now.toEpochMilli());
  }

  /**
   * Returns the provider's authorization URL.
   *
   * @param redirectUri the redirect URI
   * @param switchAccount true to make the provider prompt for credentials even if the user is
   *     signed in
   */
  URI authorizationUri(OidcClient oidcClient, URI redirectUri, boolean switchAccount)
      throws SignInRefusedException {
    OidcSettings settings = oidcClient.settings();
    AuthenticationRequest.Builder request =
        new AuthenticationRequest.Builder(
                ResponseType.CODE,
                new Scope(settings.scopes().toArray(String[]::new)),
                new ClientID(settings.client()),
                redirectUri)
            .endpointURI(oidcClient.provider().metadata().getAuthorizationEndpointURI())
            .state(new State(state))
            .nonce(new Nonce(nonce))
            .codeChallenge(new CodeVerifier(verifier), CodeChallengeMethod.S256);
    return (switchAccount ? request.prompt(Prompt.Type.LOGIN) : request).build().toURI();
  }

  /** Parses the callback and verifies that it belongs to this sign-in. */
  AuthenticationSuccessResponse validateCallback(
      OidcClient oidcClient, URI redirectUri, Map<String, List<String>> parameters, Instant now)
      throws SignInRefusedException {
    AuthenticationResponse response = parseResponse(redirectUri, parameters);
    if (Duration.between(Instant.ofEpochMilli(begunMs), now).compareTo(LIFETIME) > 0) {
      throw new SignInRefusedException(
          SignInRefusal.STALE, "The sign-in took more than ten minutes");
    }
    if (!new State(state).equals(response.getState())) {
      throw new SignInRefusedException(
          SignInRefusal.STALE, "The state parameter does not match this browser's sign-in");
    }
    verifyIssuer(oidcClient.provider(), response.getIssuer());
    if (!response.indicatesSuccess()) {
      String code = OidcCodeExchange.safeErrorCode(response.toErrorResponse().getErrorObject());
      throw new SignInRefusedException(
          SignInRefusal.DENIED, "The identity provider denied the sign-in: " + code);
    }
    return response.toSuccessResponse();
  }

  private static AuthenticationResponse parseResponse(
      URI redirectUri, Map<String, List<String>> parameters) throws SignInRefusedException {
    try {
      return AuthenticationResponseParser.parse(redirectUri, parameters);
    } catch (ParseException malformed) {
      throw new SignInRefusedException(
          SignInRefusal.STALE, "The callback is not a valid authorization response");
    }
  }

  /** Rejects a response from another provider (RFC 9207). */
  private static void verifyIssuer(OidcProvider provider, @Nullable Issuer issuer)
      throws SignInRefusedException {
    boolean issuerMatches =
        issuer == null
            ? !provider.metadata().supportsAuthorizationResponseIssuerParam()
            : issuer.equals(provider.metadata().getIssuer());
    if (!issuerMatches) {
      throw new SignInRefusedException(
          SignInRefusal.INVALID, "The response has a missing or unexpected issuer");
    }
  }

  /** Stores this state in an encrypted and authenticated cookie. */
  void store(SecretCipher secretCipher, HttpServletRequest request, HttpServletResponse response) {
    byte[] ciphertext = secretCipher.encrypt(ENCRYPTION_CONTEXT, JSON.valueToTree(this).toString());
    String cookieValue = Base64.getUrlEncoder().withoutPadding().encodeToString(ciphertext);
    response.addCookie(buildCookie(cookieValue, (int) LIFETIME.toSeconds(), request));
  }

  /** Reads the state from the cookie and removes the cookie. */
  static Optional<OidcLoginState> takeFromCookie(
      SecretCipher secretCipher, HttpServletRequest request, HttpServletResponse response) {
    Cookie[] cookies = request.getCookies();
    if (cookies == null) {
      return Optional.empty();
    }
    response.addCookie(buildCookie("", 0, request));
    return Stream.of(cookies)
        .filter(cookie -> cookie.getName().equals(COOKIE_NAME))
        .findFirst()
        .flatMap(cookie -> decrypt(secretCipher, cookie.getValue()));
  }

  private static Optional<OidcLoginState> decrypt(SecretCipher secretCipher, String text) {
    try {
      byte[] ciphertext = Base64.getUrlDecoder().decode(text);
      return Optional.of(
          JSON.readValue(
              secretCipher.decrypt(ENCRYPTION_CONTEXT, ciphertext), OidcLoginState.class));
    } catch (MissingSecretException
        | IllegalArgumentException
        | JsonProcessingException invalidCookie) {
      return Optional.empty();
    }
  }

  /**
   * The cookie is {@code Lax}, unlike session cookies, because the callback comes from another
   * site. It is limited to {@code /oidc} and to the sign-in's lifetime.
   */
  private static Cookie buildCookie(String value, int seconds, HttpServletRequest request) {
    Cookie cookie = new Cookie(COOKIE_NAME, value);
    cookie.setHttpOnly(true);
    cookie.setSecure(request.isSecure());
    cookie.setAttribute("SameSite", "Lax");
    cookie.setPath("/oidc");
    cookie.setMaxAge(seconds);
    return cookie;
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return "OidcLoginState[" + begunMs + "]";
  }
}
