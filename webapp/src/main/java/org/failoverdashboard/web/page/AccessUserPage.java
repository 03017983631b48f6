package org.failoverdashboard.web.page;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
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
    if (!FacesContext.getCurrentInstance().isPostback()) {
      form.getValues().put("grants", String.join(", ", user.grants()));
      form.getValues().put("disabled", user.disabled());
    }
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
    if (!form.validateGrants(holders)) {
      return;
    }
    form.submit(this::saveUser, LIST_PATH);
  }

  private void saveUser() {
    if (username.isEmpty()) {
      userService.create(read("name", "password", "grants"), caller.actor());
    } else {
      userService.update(username, readChanges(), UserService.ANY_VERSION, caller.actor());
    }
  }

  private UserForm readChanges() {
    return provider.isEmpty() ? read("password", "grants", "disabled") : read("disabled");
  }

  public void signOut() {
    form.submit(() -> userService.signOutEverywhere(username, caller.actor()), LIST_PATH);
  }

  public void delete() {
    if (form.confirmsDeletion(username)) {
      form.submit(
          () -> userService.delete(username, UserService.ANY_VERSION, caller.actor()), LIST_PATH);
    }
  }

  private UserForm read(String... fields) {
    return form.read(UserForm.class, fields);
  }
}
