package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.api.ApiKeyForm;
import org.failoverdashboard.access.api.ApiKeys;
import org.failoverdashboard.access.api.NewApiKey;
import org.failoverdashboard.access.domain.KeyAccount;
import org.failoverdashboard.access.domain.KeyCheck;
import org.failoverdashboard.access.domain.KeySecret;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;

/** Manages API keys in the control database. Only the hash of a secret is kept. */
@ApplicationScoped
public class StoredApiKeys implements ApiKeys {
  private static final SecureRandom RANDOM = new SecureRandom();

  @Inject private KeyStore store;
  @Inject private KeyRing ring;
  @Inject private Directory directory;
  @Inject private ControlDatabase database;
  @Inject private AccessRecorder events;
  @Inject private Ids ids;
  @Inject private Time time;

  @Override
  public List<ApiKey> all() {
    return ring.all();
  }

  @Override
  public NewApiKey create(ApiKeyForm form, Actor by) {
    KeyCheck wanted = KeyCheck.of(form);
    KeySecret secret = KeySecret.random(RANDOM);
    Instant now = time.now();
    ApiKeyEntity key =
        new ApiKeyEntity(
            ids.next(),
            wanted.name(),
            secret,
            wanted.grants(),
            now,
            by.name(),
            wanted.expiresAt(now));
    KeyAccount made =
        ask(() ->
            store.create(key, account -> tell("access.key.created", by, account, " was created")));
    return new NewApiKey(made.key(), secret.text());
  }

  @Override
  public NewApiKey rotate(UUID id, Duration overlap, Actor by) {
    if (overlap.isNegative() || overlap.compareTo(LONGEST_OVERLAP) > 0) {
      throw new InvalidInputException(
          "overlap_minutes", "must be 0 to " + LONGEST_OVERLAP.toMinutes());
    }
    KeySecret secret = KeySecret.random(RANDOM);
    Instant oldUntil = time.now().plus(overlap);
    KeyAccount changed =
        ask(() ->
            store.change(
                id,
                key -> {
                  key.rotate(secret, oldUntil);
                  return true;
                },
                account -> tell("access.key.rotated", by, account, " was rotated")));
    return new NewApiKey(changed.key(), secret.text());
  }

  @Override
  public void revoke(UUID id, Actor by) {
    ask(() ->
        store.change(
            id, _ -> false, account -> tell("access.key.revoked", by, account, " was revoked")));
  }

  private <T> T ask(Supplier<T> question) {
    database.requireMigrated();
    T answer = question.get();
    directory.refresh();
    return answer;
  }

  private void tell(String type, Actor by, KeyAccount key, String what) {
    String name = key.key().name();
    events.tell(
        type, by, "API key " + name + what, Map.of("key", name, "prefix", key.key().prefix()));
  }
}
