package org.failoverdashboard.web.access;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A button of a page that makes the program do something.
 *
 * @param file where it stands, below {@code src/main/webapp}
 * @param name as its form sends it: {@code form:save}
 * @param action what it calls: {@code nodePage.save}
 */
record FormButton(String file, String name, String action) {
  private static final Path PAGES_DIRECTORY = Path.of("src", "main", "webapp");
  private static final Pattern BUTTON_PATTERN =
      Pattern.compile("<[hp]:command\\w+ id=\"(\\w+)\"[^>]*\\saction=\"#\\{([^}]*)}\"");
  private static final Pattern FORM_PATTERN = Pattern.compile("<h:form id=\"([\\w-]+)\"");

  /** All there are, as they are written and whether or not anybody is shown them. */
  static List<FormButton> findAll() {
    try (Stream<Path> files = Files.walk(PAGES_DIRECTORY)) {
      return files
          .filter(file -> file.toString().endsWith(".xhtml"))
          .flatMap(FormButton::findIn)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Stream<FormButton> findIn(Path file) {
    String page = read(file);

    String name = PAGES_DIRECTORY.relativize(file).toString();
    return BUTTON_PATTERN
        .matcher(page)
        .results()
        .map(match ->
            new FormButton(
                name,
                formId(page.substring(0, match.start())) + ":" + match.group(1),
                match.group(2)));
  }

  private static String formId(String textBeforeButton) {
    return FORM_PATTERN.matcher(textBeforeButton).results().toList().getLast().group(1);
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The form as it is sent when this is pressed. */
  FacesForm press(String page) {
    return FacesForm.parse(page, name.substring(0, name.indexOf(':'))).withField(name, "");
  }

  /** Whether a page has it. */
  boolean isOnPage(String page) {
    return page.contains("name=\"" + name + "\"");
  }
}
