package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests audit log search and export in the browser and over REST. */
@Tag("forms")
final class AuditIT extends BrowserTestBase {
  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS xxx", Locale.ROOT);

  @Test
  void auditFiltersFindUserActions() {
    pauseAndResume("before the zebrafish arrives", "the zebrafish swims");

    dashboardBrowser.signIn("/audit");
    dashboardBrowser.find("#text").fill("zebra");
    dashboardBrowser.find("#object").fill("catalog");
    dashboardBrowser.find("#filters button.strong").click();
    assertThat(dashboardBrowser.find("#audit tbody tr")).hasCount(2);
    assertThat(dashboardBrowser.find("#audit tbody tr").first())
        .containsText("the zebrafish swims");
    assertThat(dashboardBrowser.page()).hasURL(Pattern.compile(".*text=zebra.*"));
    Locator timeElement = dashboardBrowser.find("#audit time").first();
    Instant timestamp = Instant.parse(timeElement.getAttribute("datetime"));
    assertThat(timeElement.locator(".on-screen"))
        .hasText(TIME_FORMAT.format(timestamp.atZone(ZoneId.of("Europe/Berlin"))));
    assertThat(timeElement).hasAttribute("title", new DisplayFormat().utc(timestamp));
    dashboardBrowser.checkAccessibility("audit");

    dashboardBrowser.find("#from").fill("yesterday");
    dashboardBrowser.find("#filters button.strong").click();
    Locator fieldError = dashboardBrowser.find(".field:has(#from) .ui-message-error");
    assertThat(fieldError).containsText("must be a time");
    assertThat(dashboardBrowser.find("#text")).hasValue("zebra");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void exportUsesTypedFiltersInUsersZoneOrShowsFieldError() throws IOException {
    pauseAndResume("=Österreich okapi", "no okapi");
    dashboardBrowser.signIn("/audit?text=okapi").awaitLive();
    String shownTime = dashboardBrowser.find("#audit .on-screen").last().textContent();
    Locator export = dashboardBrowser.find("[name=export][value=csv]");

    dashboardBrowser.find("#to").fill("tomorrow");
    export.click();
    assertThat(dashboardBrowser.find(".field:has(#to) .ui-message-error")).containsText("date");

    dashboardBrowser.awaitLive();
    dashboardBrowser.find("#actor").fill("ADMIN");
    dashboardBrowser.find("#object").fill("Catalog");
    dashboardBrowser.find("#text").fill("österreich");
    dashboardBrowser.find("#from").fill(shownTime.substring(0, "2026-11-24 12:00".length()));
    dashboardBrowser.find("#to").fill(shownTime.substring(0, "2026-11-24".length()));
    String csv = Files.readString(page.waitForDownload(export::click).path());

    assertThat(csv).startsWith("\ufeffat,").contains("'=Österreich okapi").hasLineCount(2);
    assertThat(client.get("/api/v1/audit/export?text=okapi&bom=true").asText())
        .startsWith("\ufeff");
  }

  @Test
  void restApiPaginatesByCursorAndExportsJsonLines() {
    pauseAndResume("a narwhal", "no narwhal");

    JsonNode first = client.get("/api/v1/audit?text=narwhal&limit=1");
    JsonNode second =
        client.get(
            "/api/v1/audit?text=narwhal&limit=1&cursor=" + first.path("next_cursor").asText());
    assertThat(first.path("items").get(0).path("reason").asText()).isEqualTo("no narwhal");
    assertThat(second.path("items").get(0).path("reason").asText()).isEqualTo("a narwhal");
    assertThat(second.path("next_cursor").isNull()).isTrue();

    String csv = client.get("/api/v1/audit/export?text=narwhal").asText();
    assertThat(csv.lines()).hasSize(3);
    assertThat(csv.lines().findFirst())
        .hasValueSatisfying(header -> assertThat(header).startsWith("at,"));
    JsonNode line = client.get("/api/v1/audit/export?text=narwhal&format=jsonl");
    assertThat(line.path("reason").asText()).isEqualTo("no narwhal");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "?cursor=7",
        "?from=2026-02-30T00:00:00Z",
        "?text=%20%21",
        "?limit=1001",
        "/export?format=xml",
        "/export?to=now"
      })
  void invalidAuditRequestReturnsProblemDetails(String query) {
    var answer = client.send("GET", "/api/v1/audit" + query, "");

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.body().path("errors")).isNotEmpty();
  }

  private void pauseAndResume(String pauseReason, String resumeReason) {
    for (List<String> request :
        List.of(List.of("pause", pauseReason), List.of("resume", resumeReason))) {
      String path = "/api/v1/clusters/catalog/" + request.getFirst();
      int status =
          client.send("POST", path, "{\"reason\": \"" + request.getLast() + "\"}").status();
      assertThat(status).isEqualTo(200);
    }
  }
}
