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
import org.failoverdashboard.access.api.ApiKeyService;
import org.failoverdashboard.access.api.NewApiKey;
import org.failoverdashboard.access.domain.ApiKeyAccount;
import org.failoverdashboard.access.domain.ApiKeySecret;
import org.failoverdashboard.access.domain.ValidatedApiKeyForm;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;

/** Manages API keys in the control database. Only the hash of a secret is kept. */
@ApplicationScoped
public class StoredApiKeyService implements ApiKeyService {
  private static final SecureRandom RANDOM = new SecureRandom();

  @Inject private ApiKeyStore store;
  @Inject private ApiKeyCache ring;
  @Inject private AccountCache accountCache;
  @Inject private ControlDatabase database;
  @Inject private AccessEventRecorder events;
  @Inject private IdGenerator idGenerator;
  @Inject private Time time;

  @Override
  public List<ApiKey> all() {
    return ring.all();
  }

  @Override
  public NewApiKey create(ApiKeyForm form, Actor by) {
    ValidatedApiKeyForm wanted = ValidatedApiKeyForm.of(form);
    ApiKeySecret secret = ApiKeySecret.random(RANDOM);
    Instant now = time.now();
    ApiKeyEntity key =
        new ApiKeyEntity(
            idGenerator.next(),
            wanted.name(),
            secret,
            wanted.grants(),
            now,
            by.name(),
            wanted.expiresAt(now));
    ApiKeyAccount made =
        writeAndRefresh(() ->
            store.create(
                key, account -> recordEvent("access.key.created", by, account, " was created")));
    return new NewApiKey(made.key(), secret.text());
  }

  @Override
  public NewApiKey rotate(UUID id, Duration overlap, Actor by) {
    if (overlap.isNegative() || overlap.compareTo(LONGEST_OVERLAP) > 0) {
      throw new InvalidInputException(
          "overlap_minutes", "must be 0 to " + LONGEST_OVERLAP.toMinutes());
    }
    ApiKeySecret secret = ApiKeySecret.random(RANDOM);
    Instant oldUntil = time.now().plus(overlap);
    ApiKeyAccount changed =
        writeAndRefresh(() ->
            store.change(
                id,
                key -> {
                  key.rotate(secret, oldUntil);
                  return true;
                },
                account -> recordEvent("access.key.rotated", by, account, " was rotated")));
    return new NewApiKey(changed.key(), secret.text());
  }

  @Override
  public void revoke(UUID id, Actor by) {
    writeAndRefresh(() ->
        store.change(
            id,
            _ -> false,
            account -> recordEvent("access.key.revoked", by, account, " was revoked")));
  }

  private <T> T writeAndRefresh(Supplier<T> question) {
    database.requireMigrated();
    T answer = question.get();
    accountCache.refresh();
    return answer;
  }

  private void recordEvent(String type, Actor by, ApiKeyAccount key, String what) {
    String name = key.key().name();
    events.record(
        type, by, "API key " + name + what, Map.of("key", name, "prefix", key.key().prefix()));
  }
}
