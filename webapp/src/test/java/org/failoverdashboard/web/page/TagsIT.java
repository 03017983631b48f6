package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests editing tags and filtering by them on a phone. */
@Tag("forms")
final class TagsIT extends BrowserTestBase {
  private String before = "";

  TagsIT() {
    super(BrowserProfile.PHONE);
  }

  @BeforeEach
  void saveInventory() {
    before = client.get("/api/v1/inventory").asText();
  }

  @Override
  void tidyUp() {
    client.postYaml(IMPORT_PATH, before);
  }

  @Test
  void tagFilterCombinesWithOtherFiltersAndIsKeptInUrl() {
    dashboardBrowser.signIn("/inventory/clusters/catalog");
    assertThat(dashboardBrowser.field("tags")).hasValue("team:shop, tier-2");
    page.locator("summary:has-text('Safeguards')").click();
    dashboardBrowser.fill("cool_down_ms", "61000");
    dashboardBrowser.fill("tags", "tier-2, eu:1.0_x, team:shop");
    dashboardBrowser.press("save");
    assertThat(dashboardBrowser.field("tags")).hasValue("eu:1.0_x, team:shop, tier-2");
    assertThat(dashboardBrowser.field("cool_down_ms")).hasValue("61 s");

    dashboardBrowser.open("/").awaitLive();
    page.evaluate("window.sameDocument = true");
    Locator tag = dashboardBrowser.find("tr[data-cluster=catalog] [data-tag='eu:1.0_x']");
    assertThat(tag.boundingBox().height).as("in one line").isLessThan(40);
    dashboardBrowser.screenshot("overview-tagged");
    tag.click();
    assertThat(dashboardBrowser.find("#clusters tr")).hasCount(1);
    assertThat(dashboardBrowser.find(".cell")).hasCount(2);
    assertThat(dashboardBrowser.find("#filter [name=tag]")).hasValue("eu:1.0_x");
    dashboardBrowser.find("#filter [name=text]").fill("us-west");
    assertThat(dashboardBrowser.find(".cell")).hasCount(1);
    assertThat(page.evaluate("window.sameDocument")).isEqualTo(true);
    assertThat(page.url()).contains("tag=eu%3A1.0_x").contains("text=us-west");

    page.reload();
    dashboardBrowser.awaitLive();
    assertThat(dashboardBrowser.find("#filter [name=tag]")).hasValue("eu:1.0_x");
    assertThat(dashboardBrowser.find(".cell")).hasCount(1);
    assertThat(dashboardBrowser.find("#clusters tr")).hasCount(1);
    assertAccessibleAndFits();
    dashboardBrowser.find("#filter button").click();
    assertThat(dashboardBrowser.find("#clusters tr")).hasCount(2);
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void tagChangesUpdateFilterWithoutReload() {
    dashboardBrowser.signIn("/?tag=tier-1").awaitLive();
    page.evaluate("window.sameDocument = true");
    assertThat(dashboardBrowser.find("#clusters tr")).hasCount(1);

    setTag("catalog", "tier-1");
    assertThat(dashboardBrowser.find("#clusters tr")).hasCount(2);
    setTag("catalog", "tier-2");
    assertThat(dashboardBrowser.find("#clusters tr")).hasCount(1);
    setTag("orders", "tier-0");

    assertThat(dashboardBrowser.find("#filter-wrong")).containsText("tag called tier-1.");
    assertThat(page.evaluate("window.sameDocument")).isEqualTo(true);
  }

  @Test
  void searchFindsRegionByTag() {
    dashboardBrowser.signIn("/inventory/regions/us-west-2");
    dashboardBrowser.fill("tags", "west-coast");
    dashboardBrowser.press("save");
    page.waitForURL("**/inventory");
    assertThat(dashboardBrowser.find(".tag:text-is('west-coast')")).isVisible();
    assertAccessibleAndFits();

    dashboardBrowser.open("/incidents").awaitLive();
    page.keyboard().press("Control+k");
    page.keyboard().type("west-coast");
    assertThat(dashboardBrowser.find("#found [aria-selected=true]")).containsText("us-west-2");
    page.keyboard().press("Enter");
    page.waitForURL("**/regions/us-west-2");
    dashboardBrowser.find("#tags .tag").click();
    page.waitForURL("**/?tag=west-coast");
    assertThat(dashboardBrowser.find(".cell")).hasCount(1);
    assertThat(dashboardBrowser.find("#clusters tr")).hasCount(1);
    assertThat(dashboardBrowser.find("tr[data-cluster=catalog]")).isVisible();
  }

  @Test
  void wallDisplayKeepsOverviewFilter() {
    dashboardBrowser.signIn("/?tag=tier-2").awaitLive();
    page.keyboard().press("Control+k");
    page.keyboard().type("wall display");
    page.keyboard().press("Enter");

    page.waitForURL("**/?tag=tier-2&kiosk=");
    dashboardBrowser.awaitLive();
    assertThat(dashboardBrowser.find("html")).hasAttribute("data-kiosk", "");
    assertThat(dashboardBrowser.find("#clusters tr")).hasCount(1);
    assertThat(dashboardBrowser.find("tr[data-cluster=catalog]")).isVisible();
    assertThat(dashboardBrowser.find("#clusters-count")).hasText("1 of 2 clusters");
  }

  @Test
  void invalidTagShowsFieldError() {
    dashboardBrowser.signIn("/inventory");
    page.waitForURL("**/inventory");
    for (String path : List.of("clusters/orders", "new-cluster", "regions/us-west-2")) {
      dashboardBrowser.open("/inventory/" + path);
      dashboardBrowser.fill("tags", "fine, Not Fine");
      dashboardBrowser.press("save");
      assertThat(dashboardBrowser.fieldError("tags"))
          .containsText("must be 1 to 40 lower-case letters");
      assertThat(dashboardBrowser.field("tags")).hasValue("fine, Not Fine");
      assertAccessibleAndFits();
    }
    dashboardBrowser.fill("tags", "a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q");
    dashboardBrowser.press("save");
    assertThat(dashboardBrowser.fieldError("tags"))
        .containsText("must have at most 16 entries, but has 17");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private void assertAccessibleAndFits() {
    assertThat(dashboardBrowser.violations()).isEmpty();
    assertThat(dashboardBrowser.scrollsHorizontally()).isFalse();
  }

  private void setTag(String cluster, String tag) {
    ObjectNode definition = (ObjectNode) client.get("/api/v1/clusters/" + cluster);
    definition.putArray("tags").add(tag);
    ObjectNode document = JsonNodeFactory.instance.objectNode();
    document.putArray("clusters").add(definition);
    assertThat(client.send("POST", IMPORT_PATH, document.toString()).status()).isEqualTo(200);
  }
}
