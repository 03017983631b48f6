package org.failoverdashboard.launcher.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.failoverdashboard.common.network.LocalAddress;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.group.Enrollment;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.group.JoinToken;
import org.failoverdashboard.group.database.InstalledPostgres;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.GroupSettings;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.MemberInstance;
import org.failoverdashboard.launcher.StartCommand;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "join",
    description = {
      "Make this host a member of an existing group.",
      "Reads the token of group create, invite or remove from a prompt or standard input."
    })
final class JoinCommand extends EnrollCommand {
  /** Refused with an explanation, because other users of the host can see arguments. */
  @Parameters(arity = "0..1", hidden = true)
  @Nullable String tokenArgument;

  @Mixin MemberOptions options = new MemberOptions();

  private String token = "";

  @Override
  String input() {
    return token;
  }

  private static String readToken() throws IOException {
    Console terminal = System.console();
    if (terminal != null && terminal.isTerminal()) {
      char[] entered = terminal.readPassword("Join token: ");
      return entered == null ? "" : new String(entered);
    }
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    return Objects.requireNonNullElse(input.readLine(), "");
  }

  @Override
  void check(DashboardServerSettings settings, CommandContext context) throws IOException {
    if (tokenArgument != null) {
      throw new LauncherException(
          "The join token cannot be an argument, because other users of this host can see arguments. Create a new token with ./failover group invite on a member. Enter it at the prompt, or pass it on standard input.");
    }
    token = readToken();
    InstalledPostgres.ofVersion(
        JoinToken.parse(token).postgresVersion(), MemberInstance.configuredPostgres(context));
    if (GroupFiles.in(settings.directory()).exists()
        || Files.exists(settings.directory().resolve("control"))) {
      throw new LauncherException(
          settings.directory().toRealPath()
              + " holds another installation or an earlier membership. Nothing was changed. To join, stop Failover Dashboard here and move the contents of that directory elsewhere.");
    }
    enrollment(settings, context).check();
  }

  @Override
  CommandContext enroll(DashboardServerSettings settings, CommandContext context)
      throws IOException, InterruptedException {
    Enrollment enrollment = enrollment(settings, context);
    AtomicReference<CommandContext> joined = new AtomicReference<>(context);
    enrollment.join(
        JoinToken.parse(token),
        MemberInstance.installationOf(settings),
        received -> {
          CommandContext adopted = GroupSettings.adopt(received, settings.directory(), context);
          joined.set(adopted);
          return MemberInstance.installationOf(
              StartCommand.settings(settings.directory(), adopted));
        });
    context
        .console()
        .print(
            """
            This host joined the group as %s at %s. It copies the control database when it starts.
            Run failover setup again for each existing cluster, so that its servers admit this host.\
            """
                .formatted(enrollment.name(), enrollment.address()));
    return Objects.requireNonNull(joined.get());
  }

  private Enrollment enrollment(DashboardServerSettings settings, CommandContext context) {
    return options.enrollment(
        settings, () -> LocalAddress.towards(JoinToken.parse(token).address()), context.time());
  }
}
