package org.failoverdashboard.web.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.web.problem.VersionRequiredException;
import org.junit.jupiter.api.Test;

class EntityTagsTest {
  @Test
  void aTagIsReadWithOrWithoutItsQuotes() {
    assertThat(EntityTags.parseIfMatch("\"7\"")).isEqualTo(7);
    assertThat(EntityTags.parseIfMatch("7")).isEqualTo(7);
    assertThat(EntityTags.parseIfMatch("W/\"7\"")).as("after a proxy that compresses").isEqualTo(7);
    assertThat(EntityTags.parseIfMatch("\"7-gzip\"")).as("after Apache's mod_deflate").isEqualTo(7);
    assertThat(EntityTags.parseIfMatch("\"7\", W/\"12\",\"8-br\"")).as("the latest").isEqualTo(12);
    assertThat(EntityTags.parseIfMatch("*")).isEqualTo(InventoryEdit.ANY_VERSION);
  }

  @Test
  void distinguishesMissingFromMalformedTag() {
    assertThatThrownBy(() -> EntityTags.parseIfMatch(null))
        .isInstanceOf(VersionRequiredException.class);
    for (String malformed : List.of("seven", "\"7\", seven", "7-", ",")) {
      assertThatThrownBy(() -> EntityTags.parseIfMatch(malformed))
          .isInstanceOf(InvalidInputException.class);
    }
  }
}
