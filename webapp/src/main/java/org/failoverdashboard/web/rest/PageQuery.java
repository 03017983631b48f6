package org.failoverdashboard.web.rest;

import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.QueryParam;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.jspecify.annotations.Nullable;

/**
 * Pagination query parameters. They are parsed here so that invalid values get a descriptive 400
 * response.
 */
public class PageQuery {
  static final int MAX_LIMIT = 1_000;

  @QueryParam("cursor")
  @Parameter(description = "The next_cursor of the previous page. Omit it for the first page")
  @Nullable String cursor;

  @QueryParam("limit")
  @DefaultValue("50")
  @Parameter(
      description = "Maximum number of items",
      schema = @Schema(type = SchemaType.INTEGER, minimum = "1", maximum = "1000"))
  String limit = "50";

  /**
   * @throws InvalidInputException when it is no number or out of range
   */
  int limit() {
    return parseWholeNumber("limit", limit, MAX_LIMIT);
  }

  static int parseWholeNumber(String field, String text, int max) {
    try {
      int parsedLimit = Integer.parseInt(text);
      if (parsedLimit >= 1 && parsedLimit <= max) {
        return parsedLimit;
      }
    } catch (NumberFormatException e) {
      // Answered below as any other number that is none of those allowed.
    }
    throw new InvalidInputException(
        field, "must be a whole number from 1 to " + max + ", was " + text);
  }

  /**
   * The position after which the page begins; null for the newest.
   *
   * @throws InvalidInputException when the cursor came from no page of this list
   */
  @Nullable Long cursorPosition() {
    return parseCursor(Long::valueOf);
  }

  /**
   * The id after which the page begins; null for the newest.
   *
   * @throws InvalidInputException when the cursor came from no page of this list
   */
  @Nullable UUID cursorId() {
    return parseCursor(UUID::fromString);
  }

  /**
   * The page of a list that is complete, ordered by name.
   *
   * @param name of an item; what a cursor holds
   */
  public <T> Page<T> byName(List<T> allItems, Function<T, String> name) {
    int pageSize = limit();
    String lastName = cursor == null ? "" : cursor;
    List<T> remainingItems =
        allItems.stream().filter(item -> name.apply(item).compareTo(lastName) > 0).toList();
    return Page.of(remainingItems, pageSize, name);
  }

  /**
   * The page of a list that is read from its newest end, where items may go at any time.
   *
   * @param pageReader gives at most so many items older than that id; null from the newest
   * @param id of an item; what a cursor holds
   */
  public <T> Page<T> byId(
      BiFunction<@Nullable UUID, Integer, List<T>> pageReader, Function<T, UUID> id) {
    int pageSize = limit();
    return Page.of(
        pageReader.apply(cursorId(), pageSize + 1), pageSize, item -> id.apply(item).toString());
  }

  /**
   * The page of a list that only grows, at its newest end, where it is read from. So a page that
   * follows another one never begins with the newest item: that cursor came from no page.
   *
   * @param cursorParser reads a cursor; fails with {@link IllegalArgumentException} when it is none
   * @param pageReader gives at most so many items after that cursor; null from the newest
   * @param last the cursor of an item
   * @param toItem an item as the interface shows it
   */
  public <C, T, I> Page<I> by(
      Function<String, C> cursorParser,
      BiFunction<@Nullable C, Integer, List<T>> pageReader,
      Function<T, C> last,
      Function<T, I> toItem) {
    int pageSize = limit();
    C parsedCursor = parseCursor(cursorParser);
    List<T> rows = pageReader.apply(parsedCursor, pageSize + 1);
    if (parsedCursor != null
        && !rows.isEmpty()
        && pageReader.apply(null, 1).stream()
            .map(last)
            .anyMatch(last.apply(rows.getFirst())::equals)) {
      throw invalidCursor();
    }
    Page<T> page = Page.of(rows, pageSize, item -> last.apply(item).toString());
    return new Page<>(page.items().stream().map(toItem).toList(), page.nextCursor());
  }

  private <T> @Nullable T parseCursor(Function<String, T> parser) {
    if (cursor == null || cursor.isEmpty()) {
      return null;
    }
    try {
      return parser.apply(cursor);
    } catch (IllegalArgumentException e) {
      throw invalidCursor();
    }
  }

  /** Of a cursor that no page of this list gave. */
  static InvalidInputException invalidCursor() {
    return new InvalidInputException(
        "cursor", "must be the next_cursor of an earlier page of this list, or be omitted");
  }
}
