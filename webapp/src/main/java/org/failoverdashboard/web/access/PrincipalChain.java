package org.failoverdashboard.web.access;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.api.ApiKeyService;
import org.failoverdashboard.access.api.Identity;

/**
 * Finds the principals behind a request: a user, or an API key and the chain of its creators. None
 * of them may act as the second approver.
 */
@ApplicationScoped
public class PrincipalChain {
  @Inject private Caller caller;
  @Inject private ApiKeyService keys;

  /** Returns their names. To be safe, a user and a key with the same name are treated as one. */
  public Set<String> names() {
    Identity identity = caller.requireIdentity();
    return identity.isUser()
        ? Set.of(identity.name())
        : principalsBehind(identity.name(), keys.all());
  }

  static Set<String> principalsBehind(String key, List<ApiKey> keys) {
    Set<String> principals = new HashSet<>(Set.of(key));
    boolean principalAdded = true;
    while (principalAdded) {
      principalAdded =
          principals.addAll(
              keys.stream()
                  .filter(apiKey -> principals.contains(apiKey.name()))
                  .map(ApiKey::createdBy)
                  .toList());
    }
    return Set.copyOf(principals);
  }
}
