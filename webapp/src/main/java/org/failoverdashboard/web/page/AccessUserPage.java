package org.failoverdashboard.web.page;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.access.api.User;
import org.failoverdashboard.access.api.UserForm;
import org.failoverdashboard.access.api.UserService;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.PermissionHolders;

/** Backing bean of the form that creates or edits a user. */
@Named("userPage")
@RequestScoped
public class AccessUserPage {
  private static final String LIST_PATH = "/access";

  @Inject private UserService userService;
  @Inject private Caller caller;
  @Inject private SubmittedForm form;
  @Inject private FormActions actions;
  @Inject private PermissionHolders holders;
  private String username = "";
  private boolean configured;
  private String provider = "";

  @PostConstruct
  void init() {
    username = InventoryPage.requestAttribute("subject");
    userService.find(username).ifPresent(this::showUser);
  }

  private void showUser(User user) {
    configured = user.configured();
    provider = Objects.requireNonNullElse(user.provider(), "");
    form.fill(
        Map.of("grants", user.grants(), "disabled", user.disabled(), "version", user.version()));
  }

  /** Returns the username, or an empty string for a new user. */
  public String getName() {
    return username;
  }

  /** Returns whether the user is defined in the configuration and is therefore read-only. */
  public boolean isConfigured() {
    return configured;
  }

  /** Returns the user's identity provider, or an empty string for a local user. */
  public String getProvider() {
    return provider;
  }

  public void save() {
    actions.change(this::saveUser, "The user was saved.", LIST_PATH);
  }

  private void saveUser() {
    form.validateGrants(holders);
    if (username.isEmpty()) {
      userService.create(read("name", "password", "grants"), caller.actor());
    } else {
      userService.update(username, readChanges(), form.version(), caller.actor());
    }
  }

  private UserForm readChanges() {
    return provider.isEmpty() ? read("password", "grants", "disabled") : read("disabled");
  }

  public void signOut() {
    actions.change(
        () -> userService.signOutEverywhere(username, caller.actor()),
        username + " was signed out everywhere.",
        LIST_PATH
            + "/users/"
            + URLEncoder.encode(username, StandardCharsets.UTF_8).replace("+", "%20"));
  }

  public void delete() {
    actions.change(
        () -> {
          form.requireTypedName(username);
          userService.delete(username, form.version(), caller.actor());
        },
        "The user " + username + " was deleted.",
        LIST_PATH);
  }

  private UserForm read(String... fields) {
    return form.read(UserForm.class, fields);
  }
}
