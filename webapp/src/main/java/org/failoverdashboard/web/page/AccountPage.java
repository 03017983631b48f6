package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.model.SelectItem;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.List;
import java.util.Objects;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.OwnSession;
import org.failoverdashboard.access.api.OwnSessionService;
import org.failoverdashboard.access.api.User;
import org.failoverdashboard.access.api.UserService;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.PasswordChangeService;
import org.failoverdashboard.web.security.SessionEndReason;
import org.jspecify.annotations.Nullable;

/** Backing bean of the account page, where users change their password and revoke sessions. */
@Named
@RequestScoped
public class AccountPage {
  private static final String SIGN_IN_URL = "/login.xhtml?";
  private static final String PAGE_PATH = "/account";
  private static final int MAX_SESSIONS = 100;

  @Inject private UserService userService;
  @Inject private Caller caller;
  @Inject private PasswordChangeService password;
  @Inject private SubmittedForm form;
  @Inject private FormActions actions;
  @Inject private OwnSessionService own;

  private @Nullable List<OwnSession> sessions;

  /** Returns whether the current password is temporary. */
  public boolean isMustChange() {
    return caller.identity().map(Identity::mustChangePassword).orElse(false);
  }

  /** Returns whether the password is set in the configuration. */
  public boolean isConfigured() {
    return userService.find(caller.getName()).map(User::configured).orElse(false);
  }

  /** Returns the caller's identity provider, or an empty string for a local user. */
  public String getProvider() {
    return userService.find(caller.getName()).map(User::provider).orElse("");
  }

  public void changePassword() {
    String repeatedPassword = untrimmedField("again");
    if (!repeatedPassword.equals(untrimmedField("password"))) {
      form.addError("again", "does not match the new password");
      return;
    }
    actions.change(
        () -> password.change(untrimmedField("old_password"), untrimmedField("password")),
        "",
        SIGN_IN_URL + SessionEndReason.PASSWORD_CHANGED.query());
  }

  /** Returns the 100 newest active sessions. */
  public List<OwnSession> getSessions() {
    if (sessions == null) {
      sessions = readSessions();
    }
    return sessions;
  }

  /**
   * Returns no sessions while the control database is unavailable, so that the page still opens.
   */
  private List<OwnSession> readSessions() {
    try {
      return own.listActive(caller.requireUser(), null, MAX_SESSIONS);
    } catch (ControlDatabaseException unavailable) {
      return List.of();
    }
  }

  public List<SelectItem> getOptions() {
    return choices().options();
  }

  private Choices<OwnSession> choices() {
    return new Choices<>("Choose a session", getSessions(), this::label, it -> List.of(it.id()));
  }

  private String label(OwnSession session) {
    return "%d. %s from %s%s"
        .formatted(
            getSessions().indexOf(session) + 1,
            Objects.requireNonNullElse(session.browser(), "unknown"),
            Objects.requireNonNullElse(session.address(), "unknown"),
            session.current() ? " (current)" : "");
  }

  public void endSession() {
    actions.change(
        () -> own.end(caller.requireUser(), choices().selected(form, "session").id()),
        "The session was revoked.",
        PAGE_PATH);
  }

  public void signOutEverywhere() {
    actions.change(
        () -> userService.signOutEverywhere(caller.username(), caller.actor()),
        "",
        SIGN_IN_URL + SessionEndReason.EVERYWHERE.query());
  }

  /** Returns the field without trimming it, because spaces are significant in passwords. */
  private String untrimmedField(String field) {
    return Objects.toString(form.getValues().get(field), "");
  }
}
