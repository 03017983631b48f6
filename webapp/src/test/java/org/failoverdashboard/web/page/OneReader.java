package org.failoverdashboard.web.page;

import com.microsoft.playwright.Page;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterEach;

/** Base class that gives each test its own browser. */
abstract class OneReader {
  final RunningSystem system = RunningSystem.get();
  final Reader reader;
  final Page page;

  OneReader() {
    this(Look.LIGHT);
  }

  OneReader(Look look) {
    reader = new Reader(system, look);
    page = reader.page();
  }

  @AfterEach
  void leave() throws Exception {
    reader.close();
    tidyUp();
  }

  /** Undoes what a test did to the system, once the reader has left. */
  void tidyUp() throws Exception {}
}
