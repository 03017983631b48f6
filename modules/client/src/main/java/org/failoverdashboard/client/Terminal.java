package org.failoverdashboard.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.regex.Pattern;

/**
 * The standard streams. All output is escaped, because reasons, server errors and command output
 * come from other users and hosts.
 *
 * @param interactive whether both input and output are a terminal
 */
public record Terminal(InputStream in, PrintStream out, PrintStream err, boolean interactive) {
  private static final Pattern CONTROL_CHARACTERS = Pattern.compile("[\\p{Cc}&&[^\n\t]]");
  private static final Pattern BIDI_OVERRIDES =
      Pattern.compile("[\\x{202A}-\\x{202E}\\x{2066}-\\x{2069}]");

  public static Terminal ofProcess() {
    Console console = System.console();
    return new Terminal(System.in, System.out, System.err, console != null && console.isTerminal());
  }

  /** Makes control characters visible. The notation is JSON's, so JSON output keeps its values. */
  public static String escape(String text) {
    return escape(BIDI_OVERRIDES, escape(CONTROL_CHARACTERS, text));
  }

  private static String escape(Pattern characters, String text) {
    return characters
        .matcher(text)
        .replaceAll(match -> "\\\\u%04x".formatted((int) match.group().charAt(0)));
  }

  public void print(String text) {
    out.println(escape(text));
  }

  public void printError(String text) {
    err.println(escape(text));
  }

  /** Prints YAML. Valid YAML has no raw control characters, so it stays unchanged. */
  public void printYaml(String yaml) {
    out.writeBytes(escape(CONTROL_CHARACTERS, yaml).getBytes(UTF_8));
  }

  /** Prepares for the next view of {@code --watch}. */
  public void clear() {
    if (interactive) {
      out.print("\033[H\033[2J");
    }
  }

  /**
   * Reads one line; empty at the end of input.
   *
   * @param noTerminalMessage the error message if the user cannot be asked
   */
  public String ask(String question, String noTerminalMessage) {
    if (!interactive) {
      throw ClientException.usage(noTerminalMessage);
    }
    err.print(escape(question));
    err.flush();
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try {
      for (int nextByte = in.read(); nextByte >= 0 && nextByte != '\n'; nextByte = in.read()) {
        line.write(nextByte);
      }
    } catch (IOException e) {
      throw ClientException.usage(noTerminalMessage, e);
    }
    return line.toString(UTF_8).strip();
  }

  /** Asks a question whose default answer is no. */
  public boolean confirm(String question) {
    return ask(question + " [y/N] ", "Nothing was changed. Without a terminal, confirm with --yes.")
        .matches("(?i)y|yes");
  }
}
