package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;

/** Base class for tests that inject faults. Waits for healthy clusters after each test. */
abstract class BrowserFaultTestBase extends BrowserTestBase {
  @Override
  void tidyUp() {
    system.dashboard().awaitHealthy();
    system.reviewLosses();
  }

  /** Checks the element at desktop and phone size, and takes a screenshot of each. */
  void assertVisibleAtAllWidths(String screenshotName, Locator element) {
    assertThat(element).isVisible();
    dashboardBrowser.screenshot(screenshotName + "-desk");
    page.setViewportSize(390, 844);
    try {
      assertThat(element).isVisible();
      assertThat(dashboardBrowser.scrollsHorizontally()).isFalse();
      assertThat(dashboardBrowser.violations()).isEmpty();
      dashboardBrowser.screenshot(screenshotName + "-phone");
    } finally {
      page.setViewportSize(BrowserProfile.LIGHT.width, BrowserProfile.LIGHT.height);
    }
  }
}
