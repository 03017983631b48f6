package org.failoverdashboard.regions.internal.secrets;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node's stored credentials, with either a password reference or an encrypted password.
 *
 * @param encrypted produced by {@link AesGcmCipher}
 */
public record StoredNodeCredentials(
    String user, String database, @Nullable String reference, byte @Nullable [] encrypted) {

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StoredNodeCredentials otherCredentials
        && user.equals(otherCredentials.user)
        && database.equals(otherCredentials.database)
        && Objects.equals(reference, otherCredentials.reference)
        && Arrays.equals(encrypted, otherCredentials.encrypted);
  }

  @Override
  public int hashCode() {
    return Objects.hash(user, database, reference, Arrays.hashCode(encrypted));
  }

  @Override
  public String toString() {
    return "StoredNodeCredentials[user=" + user + ", database=" + database + "]";
  }
}
