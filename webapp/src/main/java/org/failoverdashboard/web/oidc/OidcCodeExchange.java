package org.failoverdashboard.web.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.JWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.AccessToken;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.UserInfoResponse;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.claims.UserInfo;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.web.company.SignInRefusal;
import org.failoverdashboard.web.company.SignInRefusedException;
import org.jspecify.annotations.Nullable;

/** Exchanges an OIDC authorization code for an ID token and validates the token. */
final class OidcCodeExchange {
  private final OidcSettings settings;
  private final OidcHttpClient http;

  /**
   * A validated ID token with its claims.
   *
   * @param token the original token, sent to the provider at sign-out
   * @param missing why UserInfo added no claims, for administrators; empty if it succeeded or was
   *     not needed
   */
  record VerifiedIdToken(IDTokenClaimsSet claims, String token, String missing) {
    /** Without the token. */
    @Override
    public String toString() {
      return "VerifiedIdToken[" + claims.getIssuer() + "]";
    }
  }

  OidcCodeExchange(OidcSettings settings, OidcHttpClient http) {
    this.settings = settings;
    this.http = http;
  }

  /**
   * @param back the redirect URI that received the code
   */
  VerifiedIdToken exchange(
      OidcProvider provider, AuthorizationCode code, OidcLoginState oidcLoginState, URI back)
      throws SignInRefusedException {
    OIDCTokens tokens = asked(provider, code, oidcLoginState, back).getOIDCTokens();
    JWT token = tokens.getIDToken();
    try {
      IDTokenClaimsSet claims =
          provider.idTokens().validate(token, new Nonce(oidcLoginState.nonce()));
      URI place = provider.metadata().getUserInfoEndpointURI();
      String missing = complete(claims, place, tokens.getAccessToken());
      return new VerifiedIdToken(claims, token.getParsedString(), missing);
    } catch (BadJOSEException | JOSEException forged) {
      throw new SignInRefusedException(
          SignInRefusal.INVALID,
          "The identity provider's ID token is invalid: " + forged.getMessage());
    }
  }

  /**
   * Adds claims from UserInfo (OpenID Connect Core 1.0, 5.4). Some providers, such as Authelia and
   * GitLab, send the name and groups only there. Claims in the token take precedence.
   */
  private String complete(IDTokenClaimsSet claims, @Nullable URI place, AccessToken access)
      throws SignInRefusedException {
    if (place == null || new OidcClaimMapper(settings).hasNameAndGroups(claims)) {
      return "";
    }
    try {
      HTTPResponse said = http.send(new UserInfoRequest(place, access).toHTTPRequest());
      UserInfoResponse answer = UserInfoResponse.parse(said);
      @Nullable UserInfo told =
          answer.indicatesSuccess() ? answer.toSuccessResponse().getUserInfo() : null;
      if (told == null || !told.getSubject().equals(claims.getSubject())) {
        String why =
            answer.indicatesSuccess()
                ? "the response is signed or describes another user"
                : "status " + said.getStatusCode();
        return "; " + place + " returned no claims for this user: " + why;
      }
      Map<String, Object> known = claims.toJSONObject();
      told.toJSONObject().entrySet().stream()
          .filter(each -> !known.containsKey(each.getKey()))
          .forEach(each -> claims.setClaim(each.getKey(), each.getValue()));
      return "";
    } catch (IOException away) {
      throw new SignInRefusedException(
          SignInRefusal.AWAY, place + " is unavailable: " + away.getMessage());
    } catch (ParseException nonsense) {
      throw new SignInRefusedException(
          SignInRefusal.INVALID,
          place + " returned an invalid UserInfo response: " + nonsense.getMessage());
    }
  }

  private OIDCTokenResponse asked(
      OidcProvider provider, AuthorizationCode code, OidcLoginState oidcLoginState, URI back)
      throws SignInRefusedException {
    var grant = new AuthorizationCodeGrant(code, back, new CodeVerifier(oidcLoginState.verifier()));
    TokenResponse answer = sent(request(provider, grant));
    if (answer.indicatesSuccess()) {
      return (OIDCTokenResponse) answer.toSuccessResponse();
    }
    throw new SignInRefusedException(
        SignInRefusal.DENIED,
        "The identity provider rejected the authorization code: "
            + code(answer.toErrorResponse().getErrorObject()));
  }

  private TokenResponse sent(TokenRequest request) throws SignInRefusedException {
    try {
      return OIDCTokenResponseParser.parse(http.send(request.toHTTPRequest()));
    } catch (IOException away) {
      throw new SignInRefusedException(
          SignInRefusal.AWAY, request.getEndpointURI() + " is unavailable: " + away.getMessage());
    } catch (ParseException nonsense) {
      throw new SignInRefusedException(
          SignInRefusal.INVALID,
          "The identity provider returned no ID token; the scopes must include openid");
    }
  }

  private TokenRequest request(OidcProvider provider, AuthorizationCodeGrant grant) {
    URI endpoint = provider.metadata().getTokenEndpointURI();
    ClientID client = new ClientID(settings.client());
    return settings
        .secret()
        .map(secret -> new TokenRequest(endpoint, shown(provider, client, secret), grant))
        .orElseGet(() -> new TokenRequest(endpoint, client, grant));
  }

  /**
   * Uses {@code client_secret_basic} unless the provider supports only {@code client_secret_post}.
   */
  private static ClientAuthentication shown(OidcProvider provider, ClientID client, String secret) {
    List<ClientAuthenticationMethod> known = provider.metadata().getTokenEndpointAuthMethods();
    boolean post =
        known != null
            && !known.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)
            && known.contains(ClientAuthenticationMethod.CLIENT_SECRET_POST);
    Secret shown = new Secret(secret);
    return post ? new ClientSecretPost(client, shown) : new ClientSecretBasic(client, shown);
  }

  /** The error code is untrusted, so it is kept only if it has the standard format. */
  static String code(ErrorObject error) {
    String code = String.valueOf(error.getCode());
    return code.matches("[a-z_]{1,40}") ? code : "an unknown error";
  }
}
