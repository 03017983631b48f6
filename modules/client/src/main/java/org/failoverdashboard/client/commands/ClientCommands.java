package org.failoverdashboard.client.commands;

import java.util.List;

/** Lists the client commands as they appear in the help. */
public final class ClientCommands {
  public static final List<Class<?>> ALL_COMMANDS =
      List.of(
          SetupCommand.class,
          ReleaseCommand.class,
          HaproxyCommand.class,
          CheckCommand.class,
          ListCommand.class,
          ShowCommand.class,
          ReadinessCommand.class,
          DependentsCommand.class,
          HistoryCommand.class,
          EventsCommand.class,
          LostTransactionsCommand.class,
          AlertsCommand.class,
          SilenceCommand.class,
          SwitchoverCommand.class,
          FailoverCommand.class,
          DrillCommand.class,
          CommitAloneCommand.class,
          PauseCommand.class,
          ResumeCommand.class,
          MaintenanceCommand.class,
          ConfigCommand.class,
          JobCommand.Restart.class,
          JobCommand.Rebuild.class,
          RestoreClusterCommand.class,
          RetryRejoinCommand.class,
          DismissArchiveGapCommand.class,
          AcceptNoArchivingCommand.class,
          DismissDependentCommand.class,
          RegionMoveCommand.Evacuate.class,
          RegionMoveCommand.Failback.class,
          WaitCommand.class,
          PolicyCommand.class,
          InventoryCommand.class,
          CreateKeyCommand.class,
          StatusCommand.class);

  private ClientCommands() {}
}
