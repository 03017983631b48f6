package org.failoverdashboard.web.page;

import com.microsoft.playwright.Page;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterEach;

/** Base class that gives each test its own browser. */
abstract class BrowserTestBase {
  final RunningSystem system = RunningSystem.get();
  final DashboardBrowser dashboardBrowser;
  final Page page;

  BrowserTestBase() {
    this(BrowserProfile.LIGHT);
  }

  BrowserTestBase(BrowserProfile browserProfile) {
    dashboardBrowser = new DashboardBrowser(system, browserProfile);
    page = dashboardBrowser.page();
  }

  @AfterEach
  void closeBrowser() throws Exception {
    dashboardBrowser.close();
    tidyUp();
  }

  /** Undoes what a test did to the system, once the reader has left. */
  void tidyUp() throws Exception {}
}
