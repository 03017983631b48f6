package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.api.ApiKeyForm;
import org.failoverdashboard.access.api.ApiKeyService;
import org.failoverdashboard.access.api.NewApiKey;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.PermissionHolders;
import org.jspecify.annotations.Nullable;

/** Backing bean of the page that lists, creates, rotates and revokes API keys. */
@Named("keysPage")
@RequestScoped
public class AccessKeysPage {
  /** How long the old secret stays valid after a rotation. */
  private static final Duration ROTATION_OVERLAP = Duration.ofHours(1);

  @Inject private ApiKeyService keys;
  @Inject private Caller caller;
  @Inject private SubmittedForm form;
  @Inject private PermissionHolders holders;
  @Inject private DisplayFormat displayFormat;
  private @Nullable NewApiKey createdKey;

  public List<ApiKey> getKeys() {
    return keys.all();
  }

  /** Names to choose from, each with its id. */
  public Map<String, String> getChoices() {
    Map<String, String> keyChoices = new LinkedHashMap<>();
    keyChoices.put("Choose a key", "");
    keys.all().forEach(key -> keyChoices.put(key.name(), key.id().toString()));
    return keyChoices;
  }

  /** Returns the key created or rotated by this request. Its secret is shown only once. */
  public @Nullable NewApiKey getMade() {
    return createdKey;
  }

  /** Formats the expiry time of a key. */
  public String ends(ApiKey key) {
    return key.expiresAt().equals(ApiKey.NO_EXPIRY) ? "never" : displayFormat.utc(key.expiresAt());
  }

  /** Returns whether the new key is a wall display key. */
  public boolean isScreen() {
    return createdKey != null && createdKey.key().expiresAt().equals(ApiKey.NO_EXPIRY);
  }

  public void create() {
    if (!form.validateGrants(holders)) {
      return;
    }
    form.tryEdit(() ->
        createdKey =
            keys.create(
                form.read(ApiKeyForm.class, "name", "grants", "expires_in_days", "screen"),
                caller.actor()));
  }

  public void rotate() {
    form.tryEdit(() -> createdKey = keys.rotate(selectedKeyId(), ROTATION_OVERLAP, caller.actor()));
  }

  public void revoke() {
    form.tryEdit(() -> keys.revoke(selectedKeyId(), caller.actor()));
  }

  private UUID selectedKeyId() {
    try {
      return UUID.fromString(String.valueOf(form.text("key")));
    } catch (IllegalArgumentException invalidId) {
      throw new InvalidInputException("key", "choose one");
    }
  }
}
