package org.failoverdashboard.client.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLEncoder;
import java.util.function.Predicate;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.JsonTrees;

/** Reads a list that the API returns in pages. */
final class PagedList {
  private static final int PAGE_SIZE = 200;

  private PagedList() {}

  /** Returns the first matching items in the field {@code items}. */
  static JsonNode read(ApiClient api, String path, int limit, Predicate<JsonNode> filter) {
    if (limit < 1) {
      throw ClientException.usage("--limit must be at least 1.");
    }
    ObjectNode view = JsonTrees.object();
    ArrayNode items = view.putArray("items");
    String firstPagePath = withParameter(path, "limit", Integer.toString(PAGE_SIZE));
    String cursor = "";
    do {
      JsonNode page = api.get(withParameter(firstPagePath, "cursor", cursor));
      page.path("items")
          .valueStream()
          .filter(filter)
          .limit(limit - items.size())
          .forEach(items::add);
      cursor = text(page, "next_cursor");
    } while (items.size() < limit && !cursor.isEmpty());
    return view;
  }

  /** Adds a query parameter, unless its value is empty. */
  static String withParameter(String path, String name, String value) {
    return value.isEmpty()
        ? path
        : path + (path.contains("?") ? "&" : "?") + name + "=" + URLEncoder.encode(value, UTF_8);
  }
}
