package org.failoverdashboard.web.releases;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the newest compatibility fixture. */
@ParameterizedClass
@MethodSource("releases")
@Tag("core")
final class NewestReleaseIT extends StoredReleaseTestBase {
  static Stream<ReleaseFixture> releases() {
    return Stream.of(ReleaseFixture.values()).skip(ReleaseFixture.values().length - 1);
  }
}
