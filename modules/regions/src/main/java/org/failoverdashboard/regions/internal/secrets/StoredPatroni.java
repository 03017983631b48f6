package org.failoverdashboard.regions.internal.secrets;

import java.nio.ByteBuffer;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.jspecify.annotations.Nullable;

/**
 * Where the Patroni of a cluster takes orders, as stored.
 *
 * @param api without its password
 * @param sealed the password, sealed for the cluster; null where there is none
 */
public record StoredPatroni(PatroniApi api, @Nullable ByteBuffer sealed) {
  public byte @Nullable [] secret() {
    if (sealed == null) {
      return null;
    }
    byte[] secret = new byte[sealed.remaining()];
    sealed.duplicate().get(secret);
    return secret;
  }
}
