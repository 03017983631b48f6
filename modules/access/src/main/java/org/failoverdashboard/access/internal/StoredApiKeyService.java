package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.api.ApiKeyForm;
import org.failoverdashboard.access.api.ApiKeyService;
import org.failoverdashboard.access.api.NewApiKey;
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
  @Inject private ApiKeyCache keyCache;
  @Inject private AccountCache accountCache;
  @Inject private ControlDatabase database;
  @Inject private IdGenerator idGenerator;
  @Inject private Time time;

  @Override
  public List<ApiKey> all() {
    return keyCache.all();
  }

  @Override
  public NewApiKey create(ApiKeyForm form, Actor actor) {
    ValidatedApiKeyForm validatedForm = ValidatedApiKeyForm.of(form);
    ApiKeySecret secret = ApiKeySecret.random(RANDOM);
    Instant now = time.now();
    ApiKeyEntity key =
        new ApiKeyEntity(
            idGenerator.next(),
            validatedForm.name(),
            secret,
            validatedForm.grants(),
            now,
            actor.name(),
            validatedForm.expiresAt(now));
    return new NewApiKey(writeAndRefresh(() -> store.create(key, actor)), secret.text());
  }

  @Override
  public NewApiKey rotate(UUID id, Duration overlap, Actor actor) {
    if (overlap.isNegative() || overlap.compareTo(MAX_OVERLAP) > 0) {
      throw new InvalidInputException("overlap_minutes", "must be 0 to " + MAX_OVERLAP.toMinutes());
    }
    ApiKeySecret secret = ApiKeySecret.random(RANDOM);
    Instant oldSecretExpiry = time.now().plus(overlap);
    ApiKey key = writeAndRefresh(() -> store.rotate(id, secret, oldSecretExpiry, actor));
    return new NewApiKey(key, secret.text());
  }

  @Override
  public void revoke(UUID id, Actor actor) {
    database.requireMigrated();
    store.revoke(id, actor);
    accountCache.refresh();
  }

  private <T> T writeAndRefresh(Supplier<T> write) {
    database.requireMigrated();
    T result = write.get();
    accountCache.refresh();
    return result;
  }
}
