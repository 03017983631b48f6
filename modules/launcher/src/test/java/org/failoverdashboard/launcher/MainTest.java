package org.failoverdashboard.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.client.Cli;
import org.failoverdashboard.client.Terminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Checks the help of all commands, and that the manual agrees with it. */
class MainTest {
  private static final Path ROOT = Path.of("../..");
  private static final Pattern EXAMPLE_PATTERN =
      Pattern.compile("(?:\\./|bin/|sudo -u \\S+ )failover ([a-z-]+)([^\n`#|]*)");
  private static final Pattern OPTION_PATTERN = Pattern.compile("--[a-z-]+");

  static Stream<String> commands() {
    return Cli.parser(Main.COMMANDS).getSubcommands().values().stream()
        .flatMap(command ->
            Stream.concat(
                Stream.of(command), command.getSubcommands().values().stream().distinct()))
        .map(command -> command.getCommandSpec().qualifiedName().substring("failover ".length()));
  }

  private static String run(String line, int expectedCode) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(output, true, UTF_8);
    int code =
        Cli.run(
            Main.COMMANDS,
            List.of(line.split(" ")),
            new Terminal(InputStream.nullInputStream(), stream, stream, false),
            _ -> -1);
    assertThat(code).as(output.toString(UTF_8)).isEqualTo(expectedCode);
    return output.toString(UTF_8);
  }

  @ParameterizedTest
  @MethodSource("commands")
  void everyCommandHasHelpAndIsInCliReference(String command) {
    assertThat(run(command + " --help", 0))
        .startsWith("Usage: failover " + command + " ")
        .isEqualTo(run("help " + command, 0));
    assertThat(ROOT.resolve("docs/reference/cli.md")).content().contains("`" + command);
  }

  @ParameterizedTest
  @ValueSource(strings = {"test", "package", "bench", "bench summary"})
  void developmentCommandsHaveTheirOwnHelp(String command) throws Exception {
    assertThat(runBash("./failover " + command + " --help"))
        .startsWith("Usage: ./failover " + command + " ");
  }

  @Test
  void shellCompletionSuggestsCommandsAndOptions(@TempDir Path directory) throws Exception {
    Path script = Files.writeString(directory.resolve("completion"), run("completion", 0));
    String completionTemplate =
        ". '%s'; COMP_WORDS=(failover %s); COMP_LINE=${COMP_WORDS[*]}; COMP_CWORD=%d; _complete_failover; echo $COMPREPLY";
    assertThat(runBash(completionTemplate.formatted(script, "swi", 1))).isEqualTo("switchover\n");
    assertThat(runBash(completionTemplate.formatted(script, "switchover --dr", 2)))
        .isEqualTo("--dry-run\n");
    assertThat(runBash(completionTemplate.formatted(script, "list --ta", 2))).isEqualTo("--tag\n");
    assertThat(runBash(completionTemplate.formatted(script, "failover --ov", 2)))
        .isEqualTo("--override\n");
  }

  private static String runBash(String script) throws IOException {
    Process process = new ProcessBuilder("bash", "-c", script).directory(ROOT.toFile()).start();
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }

  @Test
  void explainsUsageErrors() {
    assertThat(run("swichover", 2)).contains("Unknown command", "Did you mean switchover");
    assertThat(run("inventory", 2)).contains("export, apply");
    assertThat(run("backup", 2)).contains("Usage: failover backup");
    assertThat(run("list --api-key=fdk_secret", 2))
        .contains("--api-key")
        .doesNotContain("fdk_secret");
    assertThat(run("alerts --url https://other acknowledge 1 -r seen", 2))
        .contains("Put the options after");
  }

  @Test
  void manualUsesOnlyExistingCommandsAndOptions() throws IOException {
    CommandLine root = Cli.parser(Main.COMMANDS);
    String developmentHelp = Files.readString(ROOT.resolve("scripts/help.txt"));
    List<MatchResult> examples = new ArrayList<>();
    try (Stream<Path> rootFiles = Files.list(ROOT);
        Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      for (Path page :
          Stream.concat(rootFiles, docs).filter(file -> file.toString().endsWith(".md")).toList()) {
        EXAMPLE_PATTERN
            .matcher(Files.readString(page).replace("\\\n", ""))
            .results()
            .forEach(examples::add);
      }
    }
    assertThat(examples).hasSizeGreaterThan(20);
    for (MatchResult example : examples) {
      List<String> options =
          OPTION_PATTERN.matcher(example.group(2)).results().map(MatchResult::group).toList();
      CommandLine command = root.getSubcommands().get(example.group(1));
      if (command != null) {
        command =
            command
                .getSubcommands()
                .getOrDefault(example.group(2).strip().split(" ", 2)[0], command);
        assertThat(options)
            .as(example.group())
            .isSubsetOf(command.getCommandSpec().optionsMap().keySet());
      } else if (root.getCommandSpec().findOption(example.group(1)) == null) {
        assertThat(
                developmentHelp.contains("./failover " + example.group(1))
                    && options.stream().allMatch(developmentHelp::contains))
            .as(example.group())
            .isTrue();
      }
    }
  }
}
