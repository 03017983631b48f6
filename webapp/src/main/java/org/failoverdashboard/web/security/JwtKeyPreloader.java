package org.failoverdashboard.web.security;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.access.api.TokenSigningKey;
import org.failoverdashboard.access.api.TokenSigningKeys;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.time.Time;

/**
 * Makes Liberty fetch each signing key before a client needs it. The fetch needs a request thread,
 * and a burst of requests that wait for the key would occupy them all.
 */
@ApplicationScoped
public class JwtKeyPreloader {
  private static final int INTERVAL_MS = 2_000;

  /** Grows by one key a day. */
  private final Set<UUID> attemptedKeys = ConcurrentHashMap.newKeySet();

  @Inject TokenSigningKeys keys;
  @Inject MicroProfileJwtVerifier verifier;
  @Inject Time time;

  @Inject
  @Setting.Value(Setting.JWKS_HOST)
  String host;

  @Inject
  @Setting.Value(Setting.HTTP_PORT)
  int port;

  @Produces
  PeriodicTask task() {
    return new PeriodicTask("preload-jwt-keys", Duration.ofMillis(INTERVAL_MS), this::preload);
  }

  /** Tries each key once, because Liberty logs every failure. A request can still fetch the key. */
  public void preload() {
    for (TokenSigningKey key : keys.accepted()) {
      if (!attemptedKeys.contains(key.id()) && isServed(key)) {
        verifier.verify(AccessTokens.issueWithoutSession(key, time.now()));
        attemptedKeys.add(key.id());
      }
    }
  }

  /** Liberty opens its HTTP port only after the application has started. */
  private boolean isServed(TokenSigningKey key) {
    try {
      URI jwksUri = URI.create("http://" + host + ":" + port + JwksServlet.PATH);
      URLConnection connection = jwksUri.toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(INTERVAL_MS);
      connection.setReadTimeout(INTERVAL_MS);
      try (InputStream body = connection.getInputStream()) {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8)
            .contains(key.id().toString());
      }
    } catch (IOException | IllegalArgumentException unreachable) {
      return false;
    }
  }
}
