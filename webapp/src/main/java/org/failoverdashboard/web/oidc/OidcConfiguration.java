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
import org.failoverdashboard.web.company.SignInRefusal;
import org.failoverdashboard.web.company.SignInRefusedException;
import org.failoverdashboard.web.oidc.OidcSettings.SettingsReader;
import org.failoverdashboard.web.security.AuthenticationService;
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
      } catch (IOException away) {
        throw new SignInRefusedException(SignInRefusal.AWAY, String.valueOf(away.getMessage()));
      }
    }

    /** Returns the public URL of a local path. */
    URI address(String path, HttpServletRequest request) throws SignInRefusedException {
      String sent = request.getRequestURL().toString();
      String base =
          settings
              .own()
              .map(URI::toString)
              .orElseGet(() -> sent.substring(0, sent.length() - request.getRequestURI().length()));
      try {
        return URI.create(base.replaceFirst("/$", "") + request.getContextPath() + path);
      } catch (IllegalArgumentException nonsense) {
        throw new SignInRefusedException(SignInRefusal.STALE, "The request names no host");
      }
    }
  }

  @Inject private SettingValues settingValues;
  @Inject private AuthenticationService authenticationService;
  @Inject private Time time;
  private @Nullable OidcClient oidcClient;
  private boolean misconfigured;

  void started(@Observes Startup startup) {
    // Observing startup creates this bean, which logs configuration errors.
  }

  @PostConstruct
  void read() {
    SettingsReader.Read read = SettingsReader.read(settingValues::lookup);
    List<String> wrong = new ArrayList<>(read.wrong());
    read.settings().ifPresent(settings -> prepare(settings, wrong));
    misconfigured = !wrong.isEmpty();
    wrong.forEach(each -> LOG.log(System.Logger.Level.ERROR, "OIDC sign-in is disabled: " + each));
    if (!authenticationService.acceptsPasswords() && oidcClient == null) {
      LOG.log(
          System.Logger.Level.ERROR,
          "No user can sign in: FAILOVER_SIGN_IN_PASSWORDS is false and no valid"
              + " identity provider is configured. Unset it, or set FAILOVER_OIDC_ISSUER.");
    }
  }

  private void prepare(OidcSettings settings, List<String> wrong) {
    try {
      OidcHttpClient http = OidcHttpClient.trusting(settings.authorities());
      oidcClient =
          new OidcClient(
              settings,
              new OidcProvider.DiscoveryCache(() -> OidcProvider.discover(settings, http), time),
              new OidcCodeExchange(settings, http),
              new OidcClaimMapper(settings));
    } catch (IOException unreadable) {
      wrong.add(
          "FAILOVER_OIDC_CA_FILE "
              + settings.authorities().orElse("")
              + " cannot be read: "
              + unreadable.getMessage());
    }
  }

  /** Returns empty unless a provider is configured correctly. */
  Optional<OidcClient> ready() {
    return Optional.ofNullable(oidcClient);
  }

  /** Returns whether the OIDC settings are invalid. */
  public boolean isMisconfigured() {
    return misconfigured;
  }

  /** Returns the provider's label for the sign-in button, if there is a provider. */
  public Optional<String> label() {
    return ready().map(each -> each.settings().label());
  }
}
