package org.failoverdashboard.core;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps a marked section of the manual in step with the code that it describes. */
public final class GeneratedSection {
  private GeneratedSection() {}

  /** Fails if the section is outdated, or rewrites it when run with {@code -Ddocs.write=true}. */
  public static synchronized void assertCurrent(Path page, String name, String content)
      throws IOException {
    String text = Files.readString(page);
    String marker = "<!-- generated: " + name + " -->";
    int startIndex = text.indexOf(marker);
    int end = text.indexOf("<!-- end generated -->", startIndex);
    if (startIndex < 0 || end < 0) {
      throw new AssertionError(page + " has no complete section " + marker);
    }
    String expected =
        text.substring(0, startIndex)
            + marker
            + "\n\n"
            + content.strip()
            + "\n\n"
            + text.substring(end);
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(page, expected);
    } else if (!text.equals(expected)) {
      throw new AssertionError(
          "The %s in %s are outdated. Run this test with -Ddocs.write=true.".formatted(name, page));
    }
  }
}
