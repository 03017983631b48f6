package org.failoverdashboard.web.security;

import jakarta.inject.Inject;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.interfaces.ECPublicKey;
import org.failoverdashboard.access.api.TokenSigningKey;
import org.failoverdashboard.access.api.TokenSigningKeys;
import org.jose4j.jwk.EllipticCurveJsonWebKey;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.Use;

/** Serves the public keys that verify access tokens, as a JSON Web Key Set (RFC 7517). */
@WebServlet(JwksServlet.PATH)
public class JwksServlet extends HttpServlet {
  static final String PATH = "/.well-known/jwks.json";

  private static final long serialVersionUID = 1;

  @Inject private transient TokenSigningKeys keys;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    byte[] body = toJson(keys).getBytes(StandardCharsets.UTF_8);
    response.setContentType("application/jwk-set+json");
    response.setContentLength(body.length);
    response.getOutputStream().write(body);
  }

  static String toJson(TokenSigningKeys keys) {
    JsonWebKey[] webKeys =
        keys.accepted().stream().map(JwksServlet::toWebKey).toArray(JsonWebKey[]::new);
    return new JsonWebKeySet(webKeys).toJson(JsonWebKey.OutputControlLevel.PUBLIC_ONLY);
  }

  private static JsonWebKey toWebKey(TokenSigningKey key) {
    var webKey = new EllipticCurveJsonWebKey((ECPublicKey) key.pair().getPublic());
    webKey.setKeyId(key.id().toString());
    webKey.setUse(Use.SIGNATURE);
    webKey.setAlgorithm(AccessTokens.ALGORITHM);
    return webKey;
  }
}
