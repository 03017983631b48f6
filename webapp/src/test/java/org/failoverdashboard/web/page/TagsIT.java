package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import java.util.List;
import org.failoverdashboard.lab.ProgramClient;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests editing tags and filtering by them on a phone. */
@Tag("slow")
final class TagsIT extends OneReader {
  private static final String IMPORT = "/api/v1/inventory/import";

  private final ProgramClient client = system.program().client();
  private String before = "";

  TagsIT() {
    super(Look.PHONE);
  }

  @BeforeEach
  void remember() {
    before = client.get("/api/v1/inventory").asText();
  }

  @Override
  void tidyUp() {
    client.postYaml(IMPORT, before);
  }

  @Test
  void tagFilterCombinesWithOthersAndIsKeptInUrl() {
    reader.signIn("/inventory/clusters/catalog");
    assertThat(reader.field("tags")).hasValue("team:shop, tier-2");
    reader.fill("cool_down_ms", "61000");
    reader.fill("tags", "tier-2, eu:1.0_x, team:shop");
    reader.press("save");
    assertThat(reader.field("tags")).hasValue("eu:1.0_x, team:shop, tier-2");
    assertThat(reader.field("cool_down_ms")).hasValue("61000");

    reader.open("/").awaitLive();
    page.evaluate("window.sameDocument = true");
    Locator tag = reader.find("tr[data-cluster=catalog] [data-tag='eu:1.0_x']");
    assertThat(tag.boundingBox().height).as("in one line").isLessThan(40);
    reader.screenshot("overview-tagged");
    tag.click();
    assertThat(reader.find("#clusters tr")).hasCount(1);
    assertThat(reader.find(".cell")).hasCount(2);
    assertThat(reader.find("#filter [name=tag]")).hasValue("eu:1.0_x");
    reader.find("#filter [name=text]").fill("us-west");
    assertThat(reader.find(".cell")).hasCount(1);
    assertThat(page.evaluate("window.sameDocument")).isEqualTo(true);
    assertThat(page.url()).contains("tag=eu%3A1.0_x").contains("text=us-west");

    page.reload();
    reader.awaitLive();
    assertThat(reader.find("#filter [name=tag]")).hasValue("eu:1.0_x");
    assertThat(reader.find(".cell")).hasCount(1);
    assertThat(reader.find("#clusters tr")).hasCount(1);
    looksGood();
    reader.find("#filter button").click();
    assertThat(reader.find("#clusters tr")).hasCount(2);
    assertThat(reader.errors()).isEmpty();
  }

  @Test
  void tagChangesUpdateFilterWithoutReload() {
    reader.signIn("/?tag=tier-1").awaitLive();
    page.evaluate("window.sameDocument = true");
    assertThat(reader.find("#clusters tr")).hasCount(1);

    tag("catalog", "tier-1");
    assertThat(reader.find("#clusters tr")).hasCount(2);
    tag("catalog", "tier-2");
    assertThat(reader.find("#clusters tr")).hasCount(1);
    tag("orders", "tier-0");

    assertThat(reader.find("#filter-wrong")).containsText("There is no tag called tier-1.");
    assertThat(page.evaluate("window.sameDocument")).isEqualTo(true);
  }

  @Test
  void searchFindsRegionByTag() {
    reader.signIn("/inventory/regions/us-west-2");
    reader.fill("tags", "west-coast");
    reader.press("save");
    page.waitForURL("**/inventory");
    assertThat(reader.find(".tag:text-is('west-coast')")).isVisible();
    looksGood();

    reader.open("/incidents").awaitLive();
    page.keyboard().press("Control+k");
    page.keyboard().type("west-coast");
    assertThat(reader.find("#found [aria-selected=true]")).containsText("us-west-2");
    page.keyboard().press("Enter");
    page.waitForURL("**/regions/us-west-2");
    reader.find("#tags .tag").click();
    page.waitForURL("**/?tag=west-coast");
    assertThat(reader.find(".cell")).hasCount(1);
    assertThat(reader.find("#clusters tr")).hasCount(1);
    assertThat(reader.find("tr[data-cluster=catalog]")).isVisible();
  }

  @Test
  void wallDisplayKeepsOverviewFilter() {
    reader.signIn("/?tag=tier-2").awaitLive();
    page.keyboard().press("Control+k");
    page.keyboard().type("wall display");
    page.keyboard().press("Enter");

    page.waitForURL("**/?tag=tier-2&kiosk=");
    reader.awaitLive();
    assertThat(reader.find("html")).hasAttribute("data-kiosk", "");
    assertThat(reader.find("#clusters tr")).hasCount(1);
    assertThat(reader.find("tr[data-cluster=catalog]")).isVisible();
    assertThat(reader.find("#clusters-count")).hasText("1 of 2 clusters");
  }

  @Test
  void invalidTagShowsFieldError() {
    reader.signIn("/inventory");
    page.waitForURL("**/inventory");
    for (String path : List.of("clusters/orders", "clusters/new", "regions/us-west-2")) {
      reader.open("/inventory/" + path);
      reader.fill("tags", "fine, Not Fine");
      reader.press("save");
      assertThat(reader.message("tags")).containsText("must be 1 to 40 lower-case letters");
      assertThat(reader.field("tags")).hasValue("fine, Not Fine");
      looksGood();
    }
    reader.fill("tags", "a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q");
    reader.press("save");
    assertThat(reader.message("tags")).containsText("must have at most 16 entries, but has 17");
    assertThat(reader.errors()).isEmpty();
  }

  private void looksGood() {
    assertThat(reader.violations()).isEmpty();
    assertThat(reader.scrollsSideways()).isFalse();
  }

  private void tag(String cluster, String tag) {
    ObjectNode declared = (ObjectNode) client.get("/api/v1/clusters/" + cluster);
    declared.putArray("tags").add(tag);
    ObjectNode document = JsonNodeFactory.instance.objectNode();
    document.putArray("clusters").add(declared);
    assertThat(client.send("POST", IMPORT, document.toString()).status()).isEqualTo(200);
  }
}
