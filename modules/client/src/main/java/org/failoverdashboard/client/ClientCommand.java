package org.failoverdashboard.client;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that calls a running server. */
public abstract class ClientCommand {
  enum OutputFormat {
    TABLE,
    JSON;

    /** Returns the spelling for shell completion. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json",
      order = 80,
      description = "The output format.")
  @Nullable OutputFormat output;

  @Mixin ConnectionOptions connection = new ConnectionOptions();

  /** Runs the command and returns its exit code. */
  public final int execute(ClientEnvironment environment) {
    Terminal terminal = environment.terminal();
    boolean jsonOutput = output == null ? defaultsToJson(terminal) : output == OutputFormat.JSON;
    return run(new ClientSession(
            connection.connect(environment), terminal, environment.time(), jsonOutput))
        .code();
  }

  protected boolean defaultsToJson(Terminal terminal) {
    return false;
  }

  protected abstract ExitStatus run(ClientSession session);
}
