package org.failoverdashboard.web.page;

/** Base class for tests that inject faults. Waits for healthy clusters after each test. */
abstract class OneReaderOfFaults extends OneReader {
  @Override
  void tidyUp() {
    system.program().awaitHealthy();
  }
}
