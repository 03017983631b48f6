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
  private final Map<UUID, Instant> used = new ConcurrentHashMap<>();
  private volatile Map<String, ApiKeyAccount> byPrefix = Map.of();

  @Inject
  ApiKeyCache(Time time) {
    this.time = time;
  }

  void replaceAll(List<ApiKeyAccount> keys) {
    Map<String, ApiKeyAccount> known = new HashMap<>();
    for (ApiKeyAccount each : keys) {
      Stream.of(each.secret(), each.previous())
          .flatMap(Stream::ofNullable)
          .forEach(secret -> known.put(secret.prefix(), each));
    }
    byPrefix = Map.copyOf(known);
  }

  List<ApiKey> all() {
    return byPrefix.values().stream()
        .distinct()
        .map(ApiKeyAccount::key)
        .sorted((one, other) -> one.name().compareTo(other.name()))
        .toList();
  }

  /** Returns the identity for a valid secret. */
  Optional<Identity> authenticate(String secret) {
    Instant now = time.now();
    Optional<ApiKeySecret> sent = ApiKeySecret.parse(secret);
    Optional<ApiKeyAccount> found =
        sent.flatMap(each -> Optional.ofNullable(byPrefix.get(each.prefix())));
    Optional<Identity> holder =
        sent.flatMap(each -> found.flatMap(account -> account.authenticate(each, now)));
    holder.ifPresent(_ -> used.put(found.orElseThrow().key().id(), now));
    return holder;
  }

  /** Returns the key's identity with current permissions, if its secret is still valid. */
  Optional<Identity> revalidate(Identity who) {
    Instant now = time.now();
    return byPrefix.values().stream()
        .flatMap(each -> each.validIdentities(now))
        .filter(each -> each.name().equals(who.name()) && each.stamp() == who.stamp())
        .findFirst();
  }

  /** Returns and clears the usage times collected since the last call. */
  Map<UUID, Instant> takeUsed() {
    Map<UUID, Instant> taken = new HashMap<>();
    for (UUID id : List.copyOf(used.keySet())) {
      Instant at = used.remove(id);
      if (at != null) {
        taken.put(id, at);
      }
    }
    return taken;
  }
}
