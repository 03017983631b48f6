package org.failoverdashboard.web.page;

/** Base class for tests that inject faults. Waits for healthy clusters after each test. */
abstract class BrowserFaultTestBase extends BrowserTestBase {
  @Override
  void tidyUp() {
    system.dashboard().awaitHealthy();
    system.reviewLosses();
  }
}
