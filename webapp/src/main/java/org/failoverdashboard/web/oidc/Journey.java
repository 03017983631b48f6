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
import org.failoverdashboard.regions.api.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.secrets.Sealer;
import org.failoverdashboard.web.company.RefusedException;
import org.failoverdashboard.web.company.SignInRefusal;
import org.failoverdashboard.web.oidc.Oidc.Ready;
import org.jspecify.annotations.Nullable;

/**
 * A browser's way to the provider and back (OpenID Connect Core 1.0, 3.1, with PKCE, RFC 7636),
 * from {@link DepartureServlet} to {@link CallbackServlet}. The browser takes it along in a sealed
 * cookie: so any instance can go on from there, and nothing is kept for those who never come back.
 *
 * @param state comes back by the address: whoever has not begun this journey does not know it
 * @param nonce comes back in the token: it was made for this journey
 * @param verifier shows the provider that who asks for the token began the journey (PKCE)
 * @param next where to go afterwards; empty for the overview
 * @param begunMs when, in milliseconds since 1970
 */
record Journey(String state, String nonce, String verifier, String next, long begunMs) {
  private static final Duration LASTS = Duration.ofMinutes(10);
  private static final String COOKIE = "failover_journey";

  /** What is sealed for this opens as nothing else. */
  private static final UUID PURPOSE = UUID.fromString("6f696463-6a6f-8572-8e65-790000000001");

  private static final ObjectMapper JSON = new ObjectMapper();

  static Journey begin(String next, Instant now) {
    return new Journey(
        new State().getValue(),
        new Nonce().getValue(),
        new CodeVerifier().getValue(),
        next,
        now.toEpochMilli());
  }

  /**
   * Where the browser is sent.
   *
   * @param back where it has to come back to
   * @param another true to be asked for name and password by the provider, signed in there or not
   */
  URI departure(Ready ready, URI back, boolean another) throws RefusedException {
    OidcSettings settings = ready.settings();
    AuthenticationRequest.Builder request =
        new AuthenticationRequest.Builder(
                ResponseType.CODE,
                new Scope(settings.scopes().toArray(String[]::new)),
                new ClientID(settings.client()),
                back)
            .endpointURI(ready.provider().metadata().getAuthorizationEndpointURI())
            .state(new State(state))
            .nonce(new Nonce(nonce))
            .codeChallenge(new CodeVerifier(verifier), CodeChallengeMethod.S256);
    return (another ? request.prompt(Prompt.Type.LOGIN) : request).build().toURI();
  }

  /** What the browser brought back, once it is known to belong to this journey. */
  AuthenticationSuccessResponse answer(
      Ready ready, URI back, Map<String, List<String>> brought, Instant now)
      throws RefusedException {
    AuthenticationResponse answer = parsed(back, brought);
    if (Duration.between(Instant.ofEpochMilli(begunMs), now).compareTo(LASTS) > 0) {
      throw new RefusedException(SignInRefusal.STALE, "The sign-in took more than ten minutes");
    }
    if (!new State(state).equals(answer.getState())) {
      throw new RefusedException(SignInRefusal.STALE, "The state is not that of this browser");
    }
    check(ready.provider(), answer.getIssuer());
    if (!answer.indicatesSuccess()) {
      String code = CodeExchange.code(answer.toErrorResponse().getErrorObject());
      throw new RefusedException(
          SignInRefusal.DENIED, "The provider does not let them in: " + code);
    }
    return answer.toSuccessResponse();
  }

  private static AuthenticationResponse parsed(URI back, Map<String, List<String>> brought)
      throws RefusedException {
    try {
      return AuthenticationResponseParser.parse(back, brought);
    } catch (ParseException nonsense) {
      throw new RefusedException(SignInRefusal.STALE, "What came back is no answer of a provider");
    }
  }

  /** Whether another provider answered (RFC 9207). */
  private static void check(Provider provider, @Nullable Issuer said) throws RefusedException {
    boolean right =
        said == null
            ? !provider.metadata().supportsAuthorizationResponseIssuerParam()
            : said.equals(provider.metadata().getIssuer());
    if (!right) {
      throw new RefusedException(SignInRefusal.INVALID, "The answer names another issuer");
    }
  }

  /** Keeps it in the browser, encrypted and signed. */
  void keep(Sealer sealer, HttpServletRequest request, HttpServletResponse response) {
    byte[] sealed = sealer.seal(PURPOSE, JSON.valueToTree(this).toString());
    String text = Base64.getUrlEncoder().withoutPadding().encodeToString(sealed);
    response.addCookie(cookie(text, (int) LASTS.toSeconds(), request));
  }

  /** The one that was begun in this browser, which then has it no more. */
  static Optional<Journey> take(
      Sealer sealer, HttpServletRequest request, HttpServletResponse response) {
    Cookie[] cookies = request.getCookies();
    if (cookies == null) {
      return Optional.empty();
    }
    response.addCookie(cookie("", 0, request));
    return Stream.of(cookies)
        .filter(each -> each.getName().equals(COOKIE))
        .findFirst()
        .flatMap(each -> open(sealer, each.getValue()));
  }

  private static Optional<Journey> open(Sealer sealer, String text) {
    try {
      byte[] sealed = Base64.getUrlDecoder().decode(text);
      return Optional.of(JSON.readValue(sealer.open(PURPOSE, sealed), Journey.class));
    } catch (MissingSecretException | IllegalArgumentException | JsonProcessingException foreign) {
      return Optional.empty();
    }
  }

  /**
   * The provider sends the browser back from another site, so this cookie is {@code Lax}, unlike
   * those of sessions; it goes with {@code /oidc} alone, and no longer than the journey.
   */
  private static Cookie cookie(String value, int seconds, HttpServletRequest request) {
    Cookie cookie = new Cookie(COOKIE, value);
    cookie.setHttpOnly(true);
    cookie.setSecure(request.isSecure());
    cookie.setAttribute("SameSite", "Lax");
    cookie.setPath("/oidc");
    cookie.setMaxAge(seconds);
    return cookie;
  }

  /** Without what it has to prove. */
  @Override
  public String toString() {
    return "Journey[" + begunMs + "]";
  }
}
