package org.failoverdashboard.client.setup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.client.ClientException;

/**
 * Lines to add to and to remove from {@code pg_hba.conf}. Spacing and comments are not compared.
 */
record HbaEdit(List<String> added, List<String> removed) {
  private static final int MAX_LINE_LENGTH = 2_000;
  private static final Pattern FIELD_PATTERN = Pattern.compile("#.*|(?:\"[^\"]*\"|[^\\s\"#])++");
  private static final Pattern SETUP_BLOCK_PATTERN =
      Pattern.compile("# (BEGIN|END) failover setup: (own|existing) roles\r?");
  private static final Pattern REJECT_ALL_PATTERN =
      Pattern.compile("\\w+ all all ((all|0\\.0\\.0\\.0/0|::0?/0) )?reject");

  /**
   * A changed file.
   *
   * @param content in Base64, because the file can have any encoding
   * @param diff empty if nothing has changed
   */
  record Result(String content, List<String> diff) {}

  HbaEdit {
    for (String line : Stream.concat(added.stream(), removed.stream()).toList()) {
      if (line.length() > MAX_LINE_LENGTH
          || line.stripTrailing().endsWith("\\")
          || line.chars().anyMatch(it -> it != '\t' && Character.isISOControl(it))
          || !rule(line).matches("(local|host\\w*) .*")) {
        throw ClientException.usage(
            "A pg_hba.conf entry must be one line of at most %d characters, such as 'hostssl app app 10.5.0.0/24 scram-sha-256'."
                .formatted(MAX_LINE_LENGTH));
      }
    }
  }

  boolean isEmpty() {
    return added.isEmpty() && removed.isEmpty();
  }

  /** For the history, without the options, which may hold secrets. */
  Stream<String> describe() {
    return Stream.concat(
            removed.stream().map(it -> "Remove the entry " + rule(it)),
            added.stream().map(it -> "Add the entry " + rule(it)))
        .map(it -> it.replaceFirst(" \\S*=.*", ""));
  }

  Result applyTo(String content) {
    List<String> lines = new ArrayList<>();
    List<String> diff = new ArrayList<>();
    int start = 0;
    boolean inSetupBlock = false;
    for (String line : new String(Base64.getDecoder().decode(content), ISO_8859_1).split("\n")) {
      if (SETUP_BLOCK_PATTERN.matcher(line).matches()) {
        inSetupBlock = line.startsWith("# BEGIN");
        start = line.startsWith("# END failover setup: own") ? lines.size() + 1 : start;
      }
      String removal = removed.stream().filter(it -> isSameRule(it, line)).findFirst().orElse(null);
      if (removal == null) {
        lines.add(line);
      } else if (inSetupBlock) {
        throw ClientException.refused(
            "Setup maintains the entry '"
                + removal
                + "'. Change it with 'failover setup', or 'failover release'.");
      } else {
        diff.add("- " + removal);
      }
    }
    for (String line : added) {
      if (lines.stream().noneMatch(it -> isSameRule(line, it))) {
        // The first matching entry decides, so a rejection must precede the entries that admit.
        boolean first =
            rule(line).endsWith(" reject") && !REJECT_ALL_PATTERN.matcher(rule(line)).matches();
        lines.add(first ? start : endOfAdmissions(lines), toBytes(line.strip()));
        diff.add("+ " + line.strip() + (first ? "    (before your other entries)" : ""));
      }
    }
    return new Result(
        diff.isEmpty()
            ? content
            : Base64.getEncoder()
                .encodeToString((String.join("\n", lines) + "\n").getBytes(ISO_8859_1)),
        diff);
  }

  /** Returns the position before the final entries that reject everyone, or else the end. */
  private static int endOfAdmissions(List<String> lines) {
    int end = lines.size();
    boolean inSetupBlock = false;
    for (int i = lines.size() - 1; i >= 0; i--) {
      String rule = rule(lines.get(i));
      if (SETUP_BLOCK_PATTERN.matcher(lines.get(i)).matches()) {
        inSetupBlock = lines.get(i).startsWith("# END");
      } else if (REJECT_ALL_PATTERN.matcher(rule).matches()) {
        end = i;
      } else if (!rule.isEmpty() && !inSetupBlock) {
        break;
      }
    }
    return end;
  }

  private static boolean isSameRule(String argument, String fileLine) {
    return rule(toBytes(argument)).equals(rule(fileLine));
  }

  private static String toBytes(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  private static String rule(String line) {
    return String.join(
        " ",
        FIELD_PATTERN
            .matcher(line)
            .results()
            .map(MatchResult::group)
            .takeWhile(it -> !it.startsWith("#"))
            .toList());
  }
}
