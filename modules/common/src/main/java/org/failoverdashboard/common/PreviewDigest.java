package org.failoverdashboard.common;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.failoverdashboard.common.errors.PreviewOutdatedException;
import org.failoverdashboard.common.secrets.Sha256;
import org.jspecify.annotations.Nullable;

/** Binds an action to its preview: the preview returns a digest, and the action sends it back. */
public final class PreviewDigest {
  /** The name of the response field, and of the query parameter that returns its value. */
  public static final String NAME = "preview_digest";

  /** Describes the query parameter in the OpenAPI document. */
  public static final String DESCRIPTION =
      "The preview_digest of the preview or dry run. If the preview no longer holds, nothing is"
          + " changed and the status is 412";

  private static final int BYTES = 12;

  private PreviewDigest() {}

  /**
   * Digests the facts that a user's decision rests on.
   *
   * @param facts values whose text is the same on every instance, without changing measurements
   */
  public static String of(List<?> facts) {
    String text =
        facts.stream()
            .map(String::valueOf)
            .map(fact -> fact.length() + ":" + fact)
            .collect(Collectors.joining());
    return HexFormat.of().formatHex(Sha256.of(text), 0, BYTES);
  }

  /**
   * Passes if the caller sent no digest, or the current one.
   *
   * @param subject starts the refusal, such as {@code Cluster orders}
   */
  public static void require(@Nullable String shown, String current, String subject) {
    if (shown != null && !shown.equals(current)) {
      throw new PreviewOutdatedException(subject);
    }
  }
}
