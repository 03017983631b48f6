package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.model.SelectItem;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.api.ApiKeyForm;
import org.failoverdashboard.access.api.ApiKeyService;
import org.failoverdashboard.access.api.NewApiKey;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.PermissionHolders;

/** Backing bean of the page that lists, creates, rotates and revokes API keys. */
@Named("keysPage")
@RequestScoped
public class AccessKeysPage {
  /** How long the old secret stays valid after a rotation. */
  private static final Duration ROTATION_OVERLAP = Duration.ofHours(1);

  private static final String PATH = "/access/keys";

  @Inject private ApiKeyService keys;
  @Inject private Caller caller;
  @Inject private SubmittedForm form;
  @Inject private FormActions actions;
  @Inject private PermissionHolders holders;

  public List<ApiKey> getKeys() {
    return keys.all();
  }

  public List<SelectItem> getOptions() {
    return choices().options();
  }

  private Choices<ApiKey> choices() {
    return new Choices<>(
        "Choose a key", keys.all(), ApiKey::name, key -> List.of(key.id(), key.prefix()));
  }

  public boolean expires(ApiKey key) {
    return !key.expiresAt().equals(ApiKey.NO_EXPIRY);
  }

  public void create() {
    actions.change(
        () -> {
          form.validateGrants(holders);
          return showSecret(
              keys.create(
                  form.read(ApiKeyForm.class, "name", "grants", "expires_in_days", "screen"),
                  caller.actor()));
        },
        PATH);
  }

  public void rotate() {
    actions.change(
        () -> {
          ApiKey key = choices().selected(form, "key");
          form.requireConfirmation();
          return showSecret(keys.rotate(key.id(), ROTATION_OVERLAP, caller.actor()));
        },
        PATH);
  }

  public void revoke() {
    actions.change(
        () -> {
          ApiKey key = choices().selected(form, "revoked_key");
          form.requireTypedName(key.name());
          keys.revoke(key.id(), caller.actor());
          return FormResult.of("The key " + key.name() + " was revoked.");
        },
        PATH);
  }

  private FormResult showSecret(NewApiKey created) {
    String name = created.key().name();
    String wallDisplay =
        "On the wall display, open the overview with ?kiosk at the end of its address. Sign in with"
            + " the username %s and this secret as the password. The display stays signed in.";
    return new FormResult(
        "Copy the secret of " + name + " now. It is shown only once.",
        false,
        expires(created.key()) ? List.of() : List.of(wallDisplay.formatted(name)),
        created.secret());
  }
}
