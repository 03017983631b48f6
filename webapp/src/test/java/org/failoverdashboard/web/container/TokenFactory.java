package org.failoverdashboard.web.container;

import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.TokenSigningKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.lang.JoseException;

/** Signs access tokens for a session. The claims are spelled out to pin the released format. */
record TokenFactory(Session session, Instant now) {
  String signedWith(TokenSigningKey key) throws JoseException {
    return signedWith(key, _ -> {});
  }

  String signedWith(TokenSigningKey key, Consumer<JwtClaims> customizer) throws JoseException {
    JwtClaims claims = new JwtClaims();
    claims.setIssuer("failover-dashboard");
    claims.setAudience("failover-dashboard");
    claims.setGeneratedJwtId();
    claims.setSubject(session.user());
    claims.setClaim("upn", session.user());
    claims.setClaim("groups", List.of("admin"));
    claims.setClaim("stamp", session.stamp());
    claims.setClaim("sid", session.id().toString());
    claims.setClaim("session_exp", session.ends().toEpochMilli());
    claims.setClaim("renewal", "digest");
    claims.setClaim("iat", now.getEpochSecond());
    claims.setClaim("exp", now.getEpochSecond() + 600);
    customizer.accept(claims);
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmHeaderValue("ES256");
    signature.setKeyIdHeaderValue(key.id().toString());
    signature.setHeader("typ", "JWT");
    signature.setKey(key.pair().getPrivate());
    signature.setPayload(claims.toJson());
    return signature.getCompactSerialization();
  }
}
