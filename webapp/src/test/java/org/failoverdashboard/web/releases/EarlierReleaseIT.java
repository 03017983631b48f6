package org.failoverdashboard.web.releases;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens all compatibility fixtures but the newest. */
@ParameterizedClass
@MethodSource("releases")
@Tag("upgrade")
final class EarlierReleaseIT extends StoredReleaseTestBase {
  static Stream<ReleaseFixture> releases() {
    return Stream.of(ReleaseFixture.values()).limit(ReleaseFixture.values().length - 1);
  }
}
