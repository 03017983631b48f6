package org.failoverdashboard.web.oidc;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.web.security.AuthenticationEvents;
import org.failoverdashboard.web.security.RequestRateLimiter;
import org.failoverdashboard.web.sso.SignInRefusedException;
import org.jspecify.annotations.Nullable;

/** Records failed identity provider sign-ins and shows the reason to the user. */
@ApplicationScoped
public class SignInFailureReporter {
  private static final System.Logger LOG = System.getLogger(SignInFailureReporter.class.getName());

  /** The limit of events per second and address, so that failures cannot flood the audit log. */
  private static final int MAX_EVENTS_PER_SECOND = 5;

  private static final String UNKNOWN_USER = "unknown";

  /** Binds the ciphertext to this purpose. */
  private static final UUID ENCRYPTION_CONTEXT =
      UUID.fromString("6f696463-6b6e-8f77-8e00-000000000001");

  private static final Duration PROOF_LIFETIME = Duration.ofMinutes(10);

  @Inject private SecretCipher secretCipher;
  @Inject private AuthenticationEvents events;
  @Inject private Time time;
  private Optional<RequestRateLimiter> rate = Optional.empty();

  /** Records the failure and redirects to the sign-in page, which shows the reason. */
  void reportAndRedirect(
      SignInRefusedException refused,
      String issuer,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    report(refused, issuer, request.getRemoteAddr());
    String proofParameter = refused.name() == null ? "" : "&known=" + createProof();
    response.sendRedirect(
        request.getContextPath()
            + "/login.xhtml?refused="
            + refused.refusal().word()
            + proofParameter);
  }

  /**
   * Returns proof that the provider authenticated the user. The sign-in page names administrators
   * only with this proof, because the rest of its URL can be forged.
   */
  private String createProof() {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(secretCipher.encrypt(ENCRYPTION_CONTEXT, time.now().toString()));
  }

  /** Returns whether the proof is genuine and recent. */
  public boolean isKnown(@Nullable String proof) {
    if (proof == null) {
      return false;
    }
    try {
      Instant issuedAt =
          Instant.parse(
              secretCipher.decrypt(ENCRYPTION_CONTEXT, Base64.getUrlDecoder().decode(proof)));
      return time.now().isBefore(issuedAt.plus(PROOF_LIFETIME));
    } catch (MissingSecretException
        | IllegalArgumentException
        | DateTimeParseException invalidProof) {
      return false;
    }
  }

  /** Logs technical failures, and records rejected users as audit events. */
  public void report(SignInRefusedException refused, String issuer, String address) {
    switch (refused.refusal()) {
      case PROVIDER_UNAVAILABLE, DATABASE_UNAVAILABLE, BUSY, MISCONFIGURED ->
          LOG.log(
              System.Logger.Level.WARNING,
              "Sign-in with the identity provider failed: " + refused.detail());
      case INVALID -> {
        LOG.log(System.Logger.Level.WARNING, refused.detail());
        recordRefusal(refused, issuer, address);
      }
      case STALE, DENIED, NO_ROLE, TOO_MANY_GROUPS, NO_NAME, NAME_TAKEN, PASSWORD_OVER, DISABLED ->
          recordRefusal(refused, issuer, address);
    }
  }

  private void recordRefusal(SignInRefusedException refused, String issuer, String address) {
    if (!rateLimiter().allows(address)) {
      return;
    }
    events.record(
        "access.provider.refused",
        Actor.user(Objects.requireNonNullElse(refused.name(), UNKNOWN_USER)),
        "Rejected a sign-in from " + address + " via " + issuer + ": " + refused.detail(),
        Map.of("address", address, "issuer", issuer, "refusal", refused.refusal().word()));
  }

  private synchronized RequestRateLimiter rateLimiter() {
    RequestRateLimiter limiter =
        rate.orElseGet(() -> new RequestRateLimiter(MAX_EVENTS_PER_SECOND, time));
    rate = Optional.of(limiter);
    return limiter;
  }
}
