package org.failoverdashboard.access.internal;

import jakarta.inject.Inject;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.domain.ApiKeyAccount;
import org.failoverdashboard.access.domain.ApiKeySecret;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.time.Time;

/** Caches API keys and tracks when each was last used. */
@SingletonBean
final class ApiKeyCache {
  private final Time time;
  private final Map<UUID, Instant> lastUseByKey = new ConcurrentHashMap<>();
  private volatile Map<String, ApiKeyAccount> byPrefix = Map.of();

  @Inject
  ApiKeyCache(Time time) {
    this.time = time;
  }

  void replaceAll(List<ApiKeyAccount> keys) {
    Map<String, ApiKeyAccount> accountsByPrefix = new HashMap<>();
    for (ApiKeyAccount account : keys) {
      Stream.of(account.secret(), account.previous())
          .flatMap(Stream::ofNullable)
          .forEach(secret -> accountsByPrefix.put(secret.prefix(), account));
    }
    byPrefix = Map.copyOf(accountsByPrefix);
  }

  List<ApiKey> all() {
    return byPrefix.values().stream()
        .distinct()
        .map(ApiKeyAccount::key)
        .sorted((first, other) -> first.name().compareTo(other.name()))
        .toList();
  }

  /** Returns the identity for a valid secret. */
  Optional<Identity> authenticate(String secret) {
    Instant now = time.now();
    ApiKeySecret presentedSecret = ApiKeySecret.parse(secret).orElse(null);
    ApiKeyAccount account = presentedSecret == null ? null : byPrefix.get(presentedSecret.prefix());
    if (presentedSecret == null || account == null) {
      return Optional.empty();
    }
    Optional<Identity> identity = account.authenticate(presentedSecret, now);
    identity.ifPresent(_ -> lastUseByKey.put(account.key().id(), now));
    return identity;
  }

  /** Returns the key's identity with current permissions, if its secret is still valid. */
  Optional<Identity> revalidate(Identity identity) {
    Instant now = time.now();
    return byPrefix.values().stream()
        .flatMap(account -> account.validIdentities(now))
        .filter(candidate ->
            candidate.name().equals(identity.name()) && candidate.stamp() == identity.stamp())
        .findFirst();
  }

  /** Returns and clears the usage times collected since the last call. */
  Map<UUID, Instant> drainUsageTimes() {
    Map<UUID, Instant> usageTimes = new HashMap<>();
    for (UUID keyId : List.copyOf(lastUseByKey.keySet())) {
      Instant usedAt = lastUseByKey.remove(keyId);
      if (usedAt != null) {
        usageTimes.put(keyId, usedAt);
      }
    }
    return usageTimes;
  }
}
