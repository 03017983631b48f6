package org.failoverdashboard.regions.internal.secrets;

import java.nio.ByteBuffer;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's stored Patroni REST API settings.
 *
 * @param api the settings without the password
 * @param sealed the encrypted password, or null
 */
public record StoredPatroni(PatroniApi api, @Nullable ByteBuffer sealed) {
  public byte @Nullable [] secret() {
    if (sealed == null) {
      return null;
    }
    byte[] encryptedSecret = new byte[sealed.remaining()];
    sealed.duplicate().get(encryptedSecret);
    return encryptedSecret;
  }
}
