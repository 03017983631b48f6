package org.failoverdashboard.web.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PageQueryTest {
  private final PageQuery query = new PageQuery();

  @Test
  void pageStartsAtNewestItemWithoutCursor() {
    assertThat(query.cursorPosition()).isNull();
    assertThat(query.cursorId()).isNull();
    assertThat(query.limit()).isEqualTo(50);
  }

  @Test
  void parsesCursorOfPreviousPage() {
    query.cursor = "17";
    assertThat(query.cursorPosition()).isEqualTo(17);

    query.cursor = "01900000-0000-7000-8000-000000000001";
    assertThat(query.cursorId()).isEqualTo(UUID.fromString(query.cursor));
  }

  @Test
  void rejectsCursorOfAnotherList() {
    query.cursor = "eu-west-1";

    assertThatThrownBy(query::cursorPosition)
        .isInstanceOf(InvalidInputException.class)
        .hasMessageStartingWith("cursor:");
    assertThatThrownBy(query::cursorId)
        .isInstanceOf(InvalidInputException.class)
        .hasMessageStartingWith("cursor:");
  }

  /** It would be answered with the newest items, as if it were the first page. */
  @Test
  void rejectsCursorBeyondTheEnd() {
    query.limit = "1";
    assertThat(page().nextCursor()).isEqualTo("3");
    query.cursor = "3";
    assertThat(page().items()).containsExactly(2L);
    query.cursor = "1";
    assertThat(page().items()).isEmpty();
    query.cursor = "4";
    assertThatThrownBy(this::page)
        .isInstanceOf(InvalidInputException.class)
        .hasMessageStartingWith("cursor:");
  }

  private Page<Long> page() {
    return query.by(
        Long::valueOf,
        (before, limit) ->
            Stream.of(3L, 2L, 1L).filter(it -> before == null || it < before).limit(limit).toList(),
        it -> it,
        it -> it);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "1001", "1000000", "many", "", "1.5", "99999999999"})
  void rejectsLimitOutOfRange(String limit) {
    query.limit = limit;

    assertThatThrownBy(query::limit)
        .isInstanceOf(InvalidInputException.class)
        .hasMessageStartingWith("limit:");
  }

  @Test
  void pageHasCursorOnlyWhenMoreItemsFollow() {
    assertThat(Page.of(List.of(3, 2), 2, String::valueOf).nextCursor()).isNull();

    Page<Integer> page = Page.of(List.of(3, 2, 1), 2, String::valueOf);
    assertThat(page.items()).containsExactly(3, 2);
    assertThat(page.nextCursor()).isEqualTo("2");
  }
}
