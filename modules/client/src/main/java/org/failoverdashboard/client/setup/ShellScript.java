package org.failoverdashboard.client.setup;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.common.text.Resources;

/** Builds a self-contained script for one host. Values only ever appear in quoted assignments. */
final class ShellScript {
  private static final Pattern INCLUDE_PATTERN = Pattern.compile("(?m)^\\. ([a-z]+\\.sh)$");

  private final StringBuilder variables = new StringBuilder();

  ShellScript set(String name, Object value) {
    variables
        .append(name)
        .append("='")
        .append(value.toString().replace("'", "'\\''"))
        .append("'\n");
    return this;
  }

  String assignments() {
    return variables.toString().strip();
  }

  /**
   * The braces make bash read everything first, so that a broken connection cannot run half of it.
   */
  String render(String program) {
    return "#!/usr/bin/env bash\n{\n"
        + variables
        + withIncludes(program)
        + "\nmain \"$@\"\n} </dev/null\n";
  }

  private static String withIncludes(String name) {
    return INCLUDE_PATTERN
        .matcher(resource(name))
        .replaceAll(line -> Matcher.quoteReplacement(withIncludes(line.group(1))));
  }

  /** Returns the messages of one kind, such as {@code change}, from a script's output. */
  static List<String> messages(String output, String kind) {
    String prefix = kind + ": ";
    return output
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toList();
  }

  static String resource(String name) {
    return Resources.text(ShellScript.class, name).stripTrailing();
  }
}
