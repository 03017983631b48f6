package org.failoverdashboard.web.page;

/** For tests that trouble the clusters: after each they are healthy again. */
abstract class OneReaderOfFaults extends OneReader {
  @Override
  void tidyUp() {
    system.program().awaitHealthy();
  }
}
