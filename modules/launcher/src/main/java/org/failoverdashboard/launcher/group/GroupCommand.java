package org.failoverdashboard.launcher.group;

import java.time.Duration;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.client.Cli;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.Table;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.common.GroupStatus.GroupMemberStatus;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.group.Enrollment;
import org.failoverdashboard.group.GroupClient;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.group.JoinToken;
import org.failoverdashboard.group.domain.DatabaseStatus;
import org.failoverdashboard.group.domain.GroupDescriber;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.DataOption;
import org.failoverdashboard.launcher.LauncherCommand;
import org.failoverdashboard.launcher.LauncherException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code ./failover group}. Its commands run on a member, and need neither the instance
 * nor an API key.
 */
@Command(
    name = "group",
    description = {
      "Run three hosts as one highly available installation.",
      "See docs/operations/group.md."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      CreateCommand.class,
      JoinCommand.class,
      GroupCommand.Status.class,
      GroupCommand.Invite.class,
      GroupCommand.Remove.class,
      GroupCommand.Switchover.class,
      RecoverCommand.class
    })
public final class GroupCommand {
  private GroupCommand() {}

  static String invitation(JoinToken token) {
    return """
    Within one hour, run this on the new member:

      %1$s./failover group join --region CODE

    It asks for this token, which admits one host and gives it all secrets:

      %2$s

    After that host has joined, %1$s./failover group invite prints a token for the next.
    """
        .formatted(Cli.name().equals(PackagedService.COMMAND) ? "sudo " : "", token.text());
  }

  abstract static class MemberCommand implements LauncherCommand {
    @Mixin DataOption dataOption = new DataOption();

    @Override
    public final void run(CommandContext context) {
      run(new GroupClient(GroupFiles.in(dataOption.resolve(context))), context);
    }

    abstract void run(GroupClient client, CommandContext context);
  }

  @Command(name = "status", description = "Show the members.")
  static final class Status extends MemberCommand {
    @Option(
        names = "--check",
        description = "Exit with 3 unless the group survives the loss of any one member.")
    boolean check;

    @Override
    void run(GroupClient client, CommandContext context) {
      GroupStatus status = GroupDescriber.describe(client.view(), context.time().now());
      Table table =
          new Table(
              "MEMBER", "REGION", "ADDRESS", "ROLE", "VOTER", "LAG", "FREE", "COMMIT", "VERSION",
              "ERROR");
      for (GroupMemberStatus member : status.members()) {
        table.add(
            member.name(),
            member.region(),
            member.address(),
            member.role().name().toLowerCase(Locale.ROOT).replace('_', ' '),
            member.voter() ? "yes" : "no",
            member.lagBytes() == null ? "" : member.lagBytes() / 1024 + " kB",
            member.freeBytes() == null ? "" : UnitFormat.bytes(member.freeBytes()),
            member.commitMillis() == null ? "" : member.commitMillis() + " ms",
            member.version(),
            member.error());
      }
      context.console().print(status.summary() + "\n\n" + table);
      status.warnings().forEach(it -> context.console().print("WARNING: " + it));
      if (check && !status.tolerant()) {
        throw ClientException.refused("The group is not protected.");
      }
    }
  }

  @Command(name = "invite", description = "Print a new join token. Earlier ones stop working.")
  static final class Invite extends MemberCommand {
    @Override
    void run(GroupClient client, CommandContext context) {
      context
          .console()
          .print(invitation(client.invite(context.time().now().plus(Enrollment.TOKEN_LIFETIME))));
    }
  }

  @Command(
      name = "remove",
      description = "Remove a stopped or lost member, and print a token for its replacement.")
  static final class Remove extends MemberCommand {
    @Parameters(paramLabel = "NAME", description = "The member.")
    String name = "";

    @Override
    void run(GroupClient client, CommandContext context) {
      client.change(view -> view.remove(name));
      context
          .console()
          .print(
              name
                  + " was removed, and its key is no longer trusted. Keep the other members running until its replacement has joined.");
      context
          .console()
          .print(invitation(client.invite(context.time().now().plus(Enrollment.TOKEN_LIFETIME))));
    }
  }

  @Command(
      name = "switchover",
      description = "Move the control primary. Failovers wait a few seconds meanwhile.")
  static final class Switchover extends MemberCommand {
    @Parameters(paramLabel = "NAME", description = "The new primary.")
    String name = "";

    @Override
    void run(GroupClient client, CommandContext context) {
      String target = client.view().named(name).id();
      BooleanSupplier moved = () -> client.view().has(target, DatabaseStatus.Role.PRIMARY);
      if (!moved.getAsBoolean()) {
        client.change(view -> view.switchOver(name));
      }
      if (!context.await(Duration.ofMinutes(1), Duration.ofMillis(500), moved)) {
        throw new LauncherException(
            name
                + " did not become the control primary within a minute. See ./failover group status.");
      }
      context.console().print(name + " is the control primary.");
    }
  }
}
