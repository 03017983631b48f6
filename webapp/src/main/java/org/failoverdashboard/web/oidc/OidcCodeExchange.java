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
import org.failoverdashboard.web.sso.SignInRefusal;
import org.failoverdashboard.web.sso.SignInRefusedException;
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
   * @param redirectUri the redirect URI that received the code
   */
  VerifiedIdToken exchange(
      OidcProvider provider, AuthorizationCode code, OidcLoginState oidcLoginState, URI redirectUri)
      throws SignInRefusedException {
    OIDCTokens tokens = requestTokens(provider, code, oidcLoginState, redirectUri).getOIDCTokens();
    JWT idToken = tokens.getIDToken();
    try {
      IDTokenClaimsSet claims =
          provider.idTokenValidator().validate(idToken, new Nonce(oidcLoginState.nonce()));
      URI userInfoUri = provider.metadata().getUserInfoEndpointURI();
      String userInfoProblem = addUserInfoClaims(claims, userInfoUri, tokens.getAccessToken());
      return new VerifiedIdToken(claims, idToken.getParsedString(), userInfoProblem);
    } catch (BadJOSEException | JOSEException invalidToken) {
      throw new SignInRefusedException(
          SignInRefusal.INVALID,
          "The identity provider's ID token is invalid: " + invalidToken.getMessage());
    }
  }

  /**
   * Adds claims from UserInfo (OpenID Connect Core 1.0, 5.4). Some providers, such as Authelia and
   * GitLab, send the name and groups only there. Claims in the token take precedence.
   */
  private String addUserInfoClaims(
      IDTokenClaimsSet claims, @Nullable URI userInfoUri, AccessToken access)
      throws SignInRefusedException {
    if (userInfoUri == null || new OidcClaimMapper(settings).hasNameAndGroups(claims)) {
      return "";
    }
    try {
      HTTPResponse httpResponse =
          http.send(new UserInfoRequest(userInfoUri, access).toHTTPRequest());
      UserInfoResponse response = UserInfoResponse.parse(httpResponse);
      @Nullable UserInfo userInfo =
          response.indicatesSuccess() ? response.toSuccessResponse().getUserInfo() : null;
      if (userInfo == null || !userInfo.getSubject().equals(claims.getSubject())) {
        String reason =
            response.indicatesSuccess()
                ? "the response is signed or describes another user"
                : "status " + httpResponse.getStatusCode();
        return "; " + userInfoUri + " returned no claims for this user: " + reason;
      }
      Map<String, Object> existingClaims = claims.toJSONObject();
      userInfo.toJSONObject().entrySet().stream()
          .filter(entry -> !existingClaims.containsKey(entry.getKey()))
          .forEach(entry -> claims.setClaim(entry.getKey(), entry.getValue()));
      return "";
    } catch (IOException unavailable) {
      throw new SignInRefusedException(
          SignInRefusal.PROVIDER_UNAVAILABLE,
          userInfoUri + " is unavailable: " + unavailable.getMessage());
    } catch (ParseException malformed) {
      throw new SignInRefusedException(
          SignInRefusal.INVALID,
          userInfoUri + " returned an invalid UserInfo response: " + malformed.getMessage());
    }
  }

  private OIDCTokenResponse requestTokens(
      OidcProvider provider, AuthorizationCode code, OidcLoginState oidcLoginState, URI redirectUri)
      throws SignInRefusedException {
    var grant =
        new AuthorizationCodeGrant(code, redirectUri, new CodeVerifier(oidcLoginState.verifier()));
    TokenResponse response = sendTokenRequest(buildTokenRequest(provider, grant));
    if (response.indicatesSuccess()) {
      return (OIDCTokenResponse) response.toSuccessResponse();
    }
    throw new SignInRefusedException(
        SignInRefusal.DENIED,
        "The identity provider rejected the authorization code: "
            + safeErrorCode(response.toErrorResponse().getErrorObject()));
  }

  private TokenResponse sendTokenRequest(TokenRequest request) throws SignInRefusedException {
    try {
      return OIDCTokenResponseParser.parse(http.send(request.toHTTPRequest()));
    } catch (IOException unavailable) {
      throw new SignInRefusedException(
          SignInRefusal.PROVIDER_UNAVAILABLE,
          request.getEndpointURI() + " is unavailable: " + unavailable.getMessage());
    } catch (ParseException malformed) {
      throw new SignInRefusedException(
          SignInRefusal.INVALID,
          "The identity provider returned no ID token; the scopes must include openid");
    }
  }

  private TokenRequest buildTokenRequest(OidcProvider provider, AuthorizationCodeGrant grant) {
    URI tokenEndpoint = provider.metadata().getTokenEndpointURI();
    ClientID client = new ClientID(settings.client());
    return settings
        .secret()
        .map(secret ->
            new TokenRequest(tokenEndpoint, clientAuthentication(provider, client, secret), grant))
        .orElseGet(() -> new TokenRequest(tokenEndpoint, client, grant));
  }

  /**
   * Uses {@code client_secret_basic} unless the provider supports only {@code client_secret_post}.
   */
  private static ClientAuthentication clientAuthentication(
      OidcProvider provider, ClientID client, String secret) {
    List<ClientAuthenticationMethod> supportedMethods =
        provider.metadata().getTokenEndpointAuthMethods();
    boolean useSecretPost =
        supportedMethods != null
            && !supportedMethods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)
            && supportedMethods.contains(ClientAuthenticationMethod.CLIENT_SECRET_POST);
    Secret clientSecret = new Secret(secret);
    return useSecretPost
        ? new ClientSecretPost(client, clientSecret)
        : new ClientSecretBasic(client, clientSecret);
  }

  /** The error code is untrusted, so it is kept only if it has the standard format. */
  static String safeErrorCode(ErrorObject error) {
    String errorCode = String.valueOf(error.getCode());
    return errorCode.matches("[a-z_]{1,40}") ? errorCode : "an unknown error";
  }
}
