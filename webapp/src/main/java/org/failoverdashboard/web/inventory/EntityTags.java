package org.failoverdashboard.web.inventory;

import jakarta.ws.rs.core.EntityTag;
import jakarta.ws.rs.core.Response;
import java.net.URI;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.VersionedForm;
import org.failoverdashboard.web.problem.VersionRequiredException;
import org.jspecify.annotations.Nullable;

/**
 * Versions as entity tags (RFC 9110, 8.8.3): the tag of version 7 is {@code "7"}, and {@code W/"7"}
 * after a proxy that compressed the answer, or {@code "7-gzip"} (Apache's DeflateAlterETag; Caddy
 * and Jetty do the like). {@code *} stands for any version, and several may be given (13.1.1).
 */
public final class EntityTags {
  private static final Pattern ETAG_PATTERN =
      Pattern.compile("(?:W/)?\"?(\\d{1,18})(?:--?(?:gzip|br|zstd))?\"?");

  private EntityTags() {}

  /**
   * Of several the latest: versions only grow, so none of the others can be there still.
   *
   * @throws VersionRequiredException when the header is missing
   */
  public static long parseIfMatch(@Nullable String ifMatch) {
    if (ifMatch == null || ifMatch.isBlank()) {
      throw new VersionRequiredException();
    }
    if (ifMatch.strip().equals("*")) {
      return InventoryEdit.ANY_VERSION;
    }
    return Arrays.stream(ifMatch.split(",", -1))
        .mapToLong(EntityTags::parseVersion)
        .max()
        .orElseThrow();
  }

  private static long parseVersion(String text) {
    Matcher etagMatcher = ETAG_PATTERN.matcher(text.strip());
    if (!etagMatcher.matches()) {
      throw new InvalidInputException(
          "If-Match",
          "must be the ETag of an earlier response, such as \"7\", or * for any version");
    }
    return Long.parseLong(etagMatcher.group(1));
  }

  static <T> Response ok(VersionedForm<T> versionedForm) {
    return Response.ok(versionedForm.form()).tag(tag(versionedForm)).build();
  }

  static <T> Response created(URI location, VersionedForm<T> versionedForm) {
    return Response.created(location).entity(versionedForm.form()).tag(tag(versionedForm)).build();
  }

  private static EntityTag tag(VersionedForm<?> versionedForm) {
    return new EntityTag(Long.toString(versionedForm.version()));
  }
}
