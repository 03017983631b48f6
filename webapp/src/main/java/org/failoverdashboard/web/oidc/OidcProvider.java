package org.failoverdashboard.web.oidc;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.JWSKeySelector;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import com.nimbusds.openid.connect.sdk.validators.LogoutTokenValidator;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * An OpenID provider's discovered metadata (OpenID Connect Discovery 1.0) and token validators.
 *
 * <p>Only asymmetric signatures are accepted: never {@code none}, and never HMAC, for which a
 * public key could serve as the secret. An unknown key id triggers a key fetch at most every 30
 * seconds, because key ids are untrusted.
 */
final class OidcProvider {
  private static final String DISCOVERY_PATH = "/.well-known/openid-configuration";
  private static final int CLOCK_SKEW_SECONDS = 30;
  private static final Set<JWSAlgorithm> ALLOWED_ALGORITHMS =
      Set.copyOf(JWSAlgorithm.Family.SIGNATURE);

  private final OIDCProviderMetadata metadata;
  private final IDTokenValidator idTokens;
  private final LogoutTokenValidator logoutTokens;

  private OidcProvider(OIDCProviderMetadata metadata, JWSKeySelector<?> keys, ClientID client) {
    Issuer issuer = metadata.getIssuer();
    this.metadata = metadata;
    this.idTokens = new IDTokenValidator(issuer, client, keys, null);
    this.logoutTokens = new LogoutTokenValidator(issuer, client, false, keys, null);
    idTokens.setMaxClockSkew(CLOCK_SKEW_SECONDS);
    logoutTokens.setMaxClockSkew(CLOCK_SKEW_SECONDS);
  }

  /**
   * @throws IOException with a readable message that includes the URL
   */
  static OidcProvider discover(OidcSettings settings, OidcHttpClient http) throws IOException {
    String discoveryUrl = settings.issuer().replaceFirst("/$", "") + DISCOVERY_PATH;
    try {
      String discoveryDocument =
          http.read(new HTTPRequest(HTTPRequest.Method.GET, URI.create(discoveryUrl)));
      OIDCProviderMetadata metadata = OIDCProviderMetadata.parse(discoveryDocument);
      if (!metadata.getIssuer().getValue().equals(settings.issuer())) {
        throw new IOException(
            "the reported issuer is "
                + metadata.getIssuer()
                + ", but FAILOVER_OIDC_ISSUER is "
                + settings.issuer());
      }
      return fromMetadata(metadata, settings, http);
    } catch (ParseException malformed) {
      throw new IOException(discoveryUrl + " is not a valid OpenID discovery document", malformed);
    } catch (IOException unavailable) {
      throw new IOException(
          discoveryUrl + " cannot be read: " + unavailable.getMessage(), unavailable);
    }
  }

  private static OidcProvider fromMetadata(
      OIDCProviderMetadata metadata, OidcSettings settings, OidcHttpClient http)
      throws IOException, ParseException {
    if (metadata.getAuthorizationEndpointURI() == null || metadata.getTokenEndpointURI() == null) {
      throw new ParseException("no endpoints");
    }
    var source =
        JWKSourceBuilder.create(metadata.getJWKSetURI().toURL(), http.retriever())
            .rateLimited(true)
            .build();
    var keys = new JWSVerificationKeySelector<SecurityContext>(algorithms(metadata), source);
    return new OidcProvider(metadata, keys, new ClientID(settings.client()));
  }

  private static Set<JWSAlgorithm> algorithms(OIDCProviderMetadata metadata) throws IOException {
    var advertisedAlgorithms =
        Objects.requireNonNullElse(
            metadata.getIDTokenJWSAlgs(), List.<JWSAlgorithm>of(JWSAlgorithm.RS256));
    Set<JWSAlgorithm> acceptedAlgorithms = new LinkedHashSet<>(advertisedAlgorithms);
    acceptedAlgorithms.retainAll(ALLOWED_ALGORITHMS);
    if (acceptedAlgorithms.isEmpty()) {
      throw new IOException(
          "the provider offers no supported signature algorithm, such as RS256, PS256,"
              + " ES256 or EdDSA");
    }
    return acceptedAlgorithms;
  }

  OIDCProviderMetadata metadata() {
    return metadata;
  }

  IDTokenValidator idTokenValidator() {
    return idTokens;
  }

  LogoutTokenValidator logoutTokenValidator() {
    return logoutTokens;
  }

  /** Returns the provider's logout endpoint, if it has one. */
  Optional<URI> endSessionEndpoint() {
    return Optional.ofNullable(metadata.getEndSessionEndpointURI());
  }

  /**
   * Loads the provider's metadata on demand and caches it for an hour. While the provider is
   * unavailable, stale metadata stays in use and discovery is retried at most every five seconds.
   */
  static final class DiscoveryCache {
    private static final Duration CACHE_TTL = Duration.ofHours(1);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    /** Fetches the provider's metadata. */
    @FunctionalInterface
    interface Discovery {
      OidcProvider discover() throws IOException;
    }

    private record Known(OidcProvider provider, long askAgainNanos) {}

    private record Failed(IOException reason, long askAgainNanos) {}

    private final Discovery discovery;
    private final Time time;
    private volatile @Nullable Known known;
    private @Nullable Failed failed;

    DiscoveryCache(Discovery discovery, Time time) {
      this.discovery = discovery;
      this.time = time;
    }

    /**
     * @throws IOException with a readable message
     */
    OidcProvider get() throws IOException {
      Known cached = known;
      return cached != null && isBefore(cached.askAgainNanos()) ? cached.provider() : refresh();
    }

    private synchronized OidcProvider refresh() throws IOException {
      Known cached = known;
      if (cached != null && isBefore(cached.askAgainNanos())) {
        return cached.provider();
      }
      Failed lastFailure = failed;
      if (lastFailure != null && isBefore(lastFailure.askAgainNanos())) {
        throw new IOException(lastFailure.reason().getMessage(), lastFailure.reason());
      }
      try {
        OidcProvider provider = discovery.discover();
        known = new Known(provider, deadlineAfter(CACHE_TTL));
        failed = null;
        return provider;
      } catch (IOException unavailable) {
        if (cached == null) {
          failed = new Failed(unavailable, deadlineAfter(RETRY_INTERVAL));
          throw unavailable;
        }
        known = new Known(cached.provider(), deadlineAfter(RETRY_INTERVAL));
        return cached.provider();
      }
    }

    private boolean isBefore(long nanos) {
      return time.nanoTime() - nanos < 0;
    }

    private long deadlineAfter(Duration duration) {
      return time.nanoTime() + duration.toNanos();
    }
  }
}
