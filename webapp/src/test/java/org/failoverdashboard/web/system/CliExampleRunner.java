package org.failoverdashboard.web.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.failoverdashboard.client.Cli;
import org.failoverdashboard.client.ClientCommand;
import org.failoverdashboard.client.ClientEnvironment;
import org.failoverdashboard.client.Terminal;
import org.failoverdashboard.client.commands.ClientCommands;
import org.failoverdashboard.common.time.SystemTime;

/** Runs a client command from the manual against a server, and confirms its plan. */
public record CliExampleRunner(URI server, String apiKey) {
  private static final Set<String> COMMANDS =
      Cli.parser(ClientCommands.ALL_COMMANDS).getSubcommands().keySet();
  private static final Pattern ARGUMENT_PATTERN = Pattern.compile("\"[^\"]*\"|'[^']*'|\\S+");

  public record Result(int exitCode, String output) {}

  /** Excludes setup, which would connect to the example's address. {@link SetupIT} runs it. */
  static boolean isExample(String line) {
    return line.startsWith("./failover ")
        && !line.startsWith("./failover setup ")
        && COMMANDS.contains(line.split("\\s+", 3)[1]);
  }

  /** Supports quotes, continuation lines, comments and output redirection. */
  public Result run(String example) throws IOException {
    String[] parts = example.replace("\\\n", "").replaceFirst("(?s)( #|\n).*", "").split(" > ", 2);
    List<String> arguments =
        ARGUMENT_PATTERN
            .matcher(parts[0])
            .results()
            .skip(1)
            .map(match -> match.group().replaceAll("^[\"']|[\"']$", ""))
            .toList();
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(output, true, UTF_8);
    Terminal terminal =
        new Terminal(new ByteArrayInputStream("y\n".getBytes(UTF_8)), stream, stream, true);
    ClientEnvironment environment =
        new ClientEnvironment(
            Map.of("FAILOVER_API_KEY", apiKey),
            server,
            Optional::empty,
            terminal,
            new SystemTime());
    int code =
        Cli.run(
            ClientCommands.ALL_COMMANDS,
            arguments,
            terminal,
            command -> ((ClientCommand) command.userObject()).execute(environment));
    if (parts.length > 1) {
      Files.write(Path.of(parts[1].strip()), output.toByteArray());
    }
    return new Result(code, output.toString(UTF_8));
  }
}
