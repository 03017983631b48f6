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
  private static final String DOCUMENT = "/.well-known/openid-configuration";
  private static final int CLOCK_SKEW_SECONDS = 30;
  private static final Set<JWSAlgorithm> ALLOWED = Set.copyOf(JWSAlgorithm.Family.SIGNATURE);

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
    String place = settings.issuer().replaceFirst("/$", "") + DOCUMENT;
    try {
      String document = http.read(new HTTPRequest(HTTPRequest.Method.GET, URI.create(place)));
      OIDCProviderMetadata metadata = OIDCProviderMetadata.parse(document);
      if (!metadata.getIssuer().getValue().equals(settings.issuer())) {
        throw new IOException(
            "the reported issuer is "
                + metadata.getIssuer()
                + ", but FAILOVER_OIDC_ISSUER is "
                + settings.issuer());
      }
      return of(metadata, settings, http);
    } catch (ParseException nonsense) {
      throw new IOException(place + " is not a valid OpenID discovery document", nonsense);
    } catch (IOException away) {
      throw new IOException(place + " cannot be read: " + away.getMessage(), away);
    }
  }

  private static OidcProvider of(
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
    var named =
        Objects.requireNonNullElse(
            metadata.getIDTokenJWSAlgs(), List.<JWSAlgorithm>of(JWSAlgorithm.RS256));
    Set<JWSAlgorithm> both = new LinkedHashSet<>(named);
    both.retainAll(ALLOWED);
    if (both.isEmpty()) {
      throw new IOException(
          "the provider offers no supported signature algorithm, such as RS256, PS256,"
              + " ES256 or EdDSA");
    }
    return both;
  }

  OIDCProviderMetadata metadata() {
    return metadata;
  }

  IDTokenValidator idTokens() {
    return idTokens;
  }

  LogoutTokenValidator logoutTokens() {
    return logoutTokens;
  }

  /** Returns the provider's logout endpoint, if it has one. */
  Optional<URI> endSession() {
    return Optional.ofNullable(metadata.getEndSessionEndpointURI());
  }

  /**
   * Loads the provider's metadata on demand and caches it for an hour. While the provider is
   * unavailable, stale metadata stays in use and discovery is retried at most every five seconds.
   */
  static final class DiscoveryCache {
    private static final Duration FRESH = Duration.ofHours(1);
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
      Known found = known;
      return found != null && isBefore(found.askAgainNanos()) ? found.provider() : asked();
    }

    private synchronized OidcProvider asked() throws IOException {
      Known found = known;
      if (found != null && isBefore(found.askAgainNanos())) {
        return found.provider();
      }
      Failed before = failed;
      if (before != null && isBefore(before.askAgainNanos())) {
        throw new IOException(before.reason().getMessage(), before.reason());
      }
      try {
        OidcProvider provider = discovery.discover();
        known = new Known(provider, in(FRESH));
        failed = null;
        return provider;
      } catch (IOException away) {
        if (found == null) {
          failed = new Failed(away, in(RETRY_INTERVAL));
          throw away;
        }
        known = new Known(found.provider(), in(RETRY_INTERVAL));
        return found.provider();
      }
    }

    private boolean isBefore(long nanos) {
      return time.nanoTime() - nanos < 0;
    }

    private long in(Duration duration) {
      return time.nanoTime() + duration.toNanos();
    }
  }
}
