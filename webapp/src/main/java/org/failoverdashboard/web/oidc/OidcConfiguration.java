package org.failoverdashboard.web.oidc;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.web.oidc.OidcSettings.SettingsReader;
import org.failoverdashboard.web.security.AuthenticationService;
import org.failoverdashboard.web.sso.SignInRefusal;
import org.failoverdashboard.web.sso.SignInRefusedException;
import org.failoverdashboard.web.start.SettingValues;
import org.jspecify.annotations.Nullable;

/**
 * Sets up the client for the configured OpenID provider, if any. Configuration errors are logged at
 * startup and disable only OIDC sign-in, so monitoring and failover continue.
 */
@ApplicationScoped
public class OidcConfiguration {
  private static final System.Logger LOG = System.getLogger(OidcConfiguration.class.getName());

  /** The components needed to call the provider. */
  record OidcClient(
      OidcSettings settings,
      OidcProvider.DiscoveryCache source,
      OidcCodeExchange exchange,
      OidcClaimMapper claims) {
    OidcProvider provider() throws SignInRefusedException {
      try {
        return source.get();
      } catch (IOException unavailable) {
        throw new SignInRefusedException(
            SignInRefusal.PROVIDER_UNAVAILABLE, String.valueOf(unavailable.getMessage()));
      }
    }

    /** Returns the public URL of a local path. */
    URI publicUrl(String path, HttpServletRequest request) throws SignInRefusedException {
      String requestUrl = request.getRequestURL().toString();
      String baseUrl =
          settings
              .own()
              .map(URI::toString)
              .orElseGet(() ->
                  requestUrl.substring(0, requestUrl.length() - request.getRequestURI().length()));
      try {
        return URI.create(baseUrl.replaceFirst("/$", "") + request.getContextPath() + path);
      } catch (IllegalArgumentException malformed) {
        throw new SignInRefusedException(SignInRefusal.STALE, "The request names no host");
      }
    }
  }

  @Inject private SettingValues settingValues;
  @Inject private AuthenticationService authenticationService;
  @Inject private Time time;
  private @Nullable OidcClient oidcClient;
  private boolean misconfigured;

  void onStartup(@Observes Startup startup) {
    // Observing startup creates this bean, which logs configuration errors.
  }

  @PostConstruct
  void loadSettings() {
    SettingsReader.Read read = SettingsReader.read(settingValues::lookup);
    List<String> errors = new ArrayList<>(read.wrong());
    read.settings().ifPresent(settings -> configureClient(settings, errors));
    misconfigured = !errors.isEmpty();
    errors.forEach(
        error -> LOG.log(System.Logger.Level.ERROR, "OIDC sign-in is disabled: " + error));
    if (!authenticationService.acceptsPasswords() && oidcClient == null) {
      LOG.log(
          System.Logger.Level.ERROR,
          "No user can sign in: FAILOVER_SIGN_IN_PASSWORDS is false and no valid"
              + " identity provider is configured. Unset it, or set FAILOVER_OIDC_ISSUER.");
    }
  }

  private void configureClient(OidcSettings settings, List<String> errors) {
    try {
      OidcHttpClient http = OidcHttpClient.withTrustedCa(settings.authorities());
      oidcClient =
          new OidcClient(
              settings,
              new OidcProvider.DiscoveryCache(() -> OidcProvider.discover(settings, http), time),
              new OidcCodeExchange(settings, http),
              new OidcClaimMapper(settings));
    } catch (IOException failure) {
      errors.add(
          "FAILOVER_OIDC_CA_FILE "
              + settings.authorities().orElse("")
              + " cannot be read: "
              + failure.getMessage());
    }
  }

  /** Returns empty unless a provider is configured correctly. */
  Optional<OidcClient> client() {
    return Optional.ofNullable(oidcClient);
  }

  /** Returns whether the OIDC settings are invalid. */
  public boolean isMisconfigured() {
    return misconfigured;
  }

  /** Returns the provider's label for the sign-in button, if there is a provider. */
  public Optional<String> label() {
    return client().map(client -> client.settings().label());
  }
}
