package org.failoverdashboard.web.page;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.context.ExternalContext;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.web.access.PermissionHolders;
import org.failoverdashboard.web.ldap.LdapAuthenticator;
import org.failoverdashboard.web.ldap.LdapUnavailableException;
import org.failoverdashboard.web.oidc.OidcConfiguration;
import org.failoverdashboard.web.oidc.OidcSignOut;
import org.failoverdashboard.web.oidc.SignInFailureReporter;
import org.failoverdashboard.web.security.AuthenticationResult;
import org.failoverdashboard.web.security.AuthenticationService;
import org.failoverdashboard.web.security.PageType;
import org.failoverdashboard.web.security.SessionEndReason;
import org.failoverdashboard.web.sso.SignInRefusal;
import org.failoverdashboard.web.sso.SignInRefusedException;
import org.jspecify.annotations.Nullable;

/** Backing bean of the sign-in form and the sign-out button. */
@Named
@RequestScoped
public class SignInPage {
  private static final String KIOSK_PATH = "/?kiosk";
  private static final String SIGN_IN_URL = "/login.xhtml?faces-redirect=true";

  @Inject private AuthenticationService authenticationService;
  @Inject private OidcConfiguration oidcConfiguration;
  @Inject private OidcSignOut signOut;
  @Inject private SignInFailureReporter failureReporter;
  @Inject private LdapAuthenticator directory;
  @Inject private PermissionHolders holders;
  private String user = "";
  private String password = "";
  private String nextPath = "";
  private boolean signInRefused;
  private boolean passwordExpired;
  private Optional<SignInRefusal> refusal = Optional.empty();
  private Optional<SessionEndReason> sessionEndReason = Optional.empty();

  /** The setting that maps this user's groups to roles; empty for an unauthenticated visitor. */
  private String rolesVariable = "";

  private boolean signInUnavailable;
  private long retryAfterSeconds;

  @PostConstruct
  void init() {
    Map<String, String> parameters =
        FacesContext.getCurrentInstance().getExternalContext().getRequestParameterMap();
    setNext(parameters.get("next"));
    refusal =
        Stream.of(SignInRefusal.values())
            .filter(candidate -> candidate.word().equals(parameters.get("refused")))
            .findFirst();
    sessionEndReason = SessionEndReason.of(parameters.get(SessionEndReason.PARAMETER));
    rolesVariable = failureReporter.isKnown(parameters.get("known")) ? "FAILOVER_OIDC_ROLES" : "";
  }

  /** Signs in and redirects to the requested page. Stays on this page if sign-in fails. */
  public void enter() throws IOException {
    ExternalContext context = FacesContext.getCurrentInstance().getExternalContext();
    try {
      switch (authenticationService.signIn(user, password, request(context), response(context))) {
        case AuthenticationResult.Authenticated(Identity identity) ->
            redirectAfterSignIn(context, identity);
        case AuthenticationResult.Expired _ -> passwordExpired = true;
        case AuthenticationResult.Unauthenticated _ -> signInRefused = true;
        case AuthenticationResult.Throttled throttled -> retryAfterSeconds = throttled.seconds();
      }
    } catch (SignInRefusedException refusedSignIn) {
      failureReporter.report(refusedSignIn, directory.issuer(), request(context).getRemoteAddr());
      refusal = Optional.of(refusedSignIn.refusal());
      rolesVariable = "FAILOVER_LDAP_ROLES";
    } catch (LdapUnavailableException | ControlDatabaseException failure) {
      signInUnavailable = true;
    }
  }

  private void redirectAfterSignIn(ExternalContext context, Identity identity) throws IOException {
    String homePath = context.getRequestContextPath() + "/";
    String targetPath = nextPath.isEmpty() ? homePath : nextPath;
    context.redirect(identity.mustChangePassword() ? homePath + "account" : targetPath);
  }

  /** Signs out locally and, if applicable, at the identity provider. */
  public @Nullable String leave() throws IOException {
    FacesContext faces = FacesContext.getCurrentInstance();
    ExternalContext context = faces.getExternalContext();
    Optional<URI> logoutUri = signOut.logoutUri(request(context));
    authenticationService.signOut(request(context), response(context));
    if (logoutUri.isEmpty()) {
      return SIGN_IN_URL;
    }
    signOut.redirect(logoutUri.get(), request(context), response(context));
    faces.responseComplete();
    return null;
  }

  /** Returns the identity provider's label, or an empty string if none is configured. */
  public String getProvider() {
    return oidcConfiguration.label().orElse("");
  }

  /** Returns whether to show the password form. Wall displays use it to enter their API key. */
  public boolean isPasswords() {
    return authenticationService.acceptsPasswords() || nextPath.endsWith(KIOSK_PATH);
  }

  /** Returns the URL that starts single sign-on and then returns to the requested page. */
  public String getWay() {
    ExternalContext context = FacesContext.getCurrentInstance().getExternalContext();
    String switchAccountParameter = refusal.isPresent() ? "&another=yes" : "";
    return context.getRequestContextPath()
        + "/oidc/sign-in?next="
        + URLEncoder.encode(nextPath, StandardCharsets.UTF_8)
        + switchAccountParameter;
  }

  /** Returns why an external user's sign-in was refused, or an empty string. */
  public String getRefusal() {
    return refusal
        .or(() ->
            oidcConfiguration.isMisconfigured()
                ? Optional.of(SignInRefusal.MISCONFIGURED)
                : Optional.empty())
        .map(this::accessAdvice)
        .orElse("");
  }

  /** Explains how to get access. Only authenticated users see administrator and group names. */
  private String accessAdvice(SignInRefusal reason) {
    if (rolesVariable.isEmpty()) {
      return reason.advice("an administrator");
    }
    String groupHint =
        reason == SignInRefusal.NO_ROLE
            ? " Groups with access: " + holders.groupsWithRoles(rolesVariable) + "."
            : "";
    return reason.advice(holders.administratorNames()) + groupHint;
  }

  /** Returns why the previous session ended, or an empty string. */
  public String getEnded() {
    return sessionEndReason.map(SessionEndReason::sentence).orElse("");
  }

  public boolean isRefused() {
    return signInRefused;
  }

  /** Returns advice for an expired temporary password, or an empty string. */
  public String getExpired() {
    return passwordExpired ? AuthenticationResult.Expired.ADVICE : "";
  }

  /** Returns whether the LDAP server or the control database was unavailable. */
  public boolean isUnavailable() {
    return signInUnavailable;
  }

  /** Returns the seconds until the next attempt is allowed, or 0. */
  public long getWaits() {
    return retryAfterSeconds;
  }

  /** Where to go afterwards; empty for the overview. */
  public String getNext() {
    return nextPath;
  }

  public void setNext(@Nullable String nextPath) {
    this.nextPath = PageType.localPathOr(nextPath, "");
  }

  public String getUser() {
    return user;
  }

  public void setUser(@Nullable String user) {
    this.user = user == null ? "" : user.strip();
  }

  public String getPassword() {
    return password;
  }

  public void setPassword(@Nullable String password) {
    this.password = password == null ? "" : password;
  }

  private static HttpServletRequest request(ExternalContext context) {
    return (HttpServletRequest) context.getRequest();
  }

  private static HttpServletResponse response(ExternalContext context) {
    return (HttpServletResponse) context.getResponse();
  }
}
