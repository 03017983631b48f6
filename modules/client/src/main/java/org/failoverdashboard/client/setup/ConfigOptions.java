package org.failoverdashboard.client.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.OnOff;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line of {@code failover config}. */
public final class ConfigOptions {
  private static final int MAX_CHANGES = 100;

  @Parameters(paramLabel = "CLUSTER", description = "The cluster's name.")
  String cluster = "";

  @Option(names = "--set", paramLabel = "NAME=VALUE", description = "Change a setting. Repeatable.")
  List<String> set = new ArrayList<>();

  @Option(
      names = "--reset",
      paramLabel = "NAME",
      description = "Return a setting to its value in postgresql.conf, or its default. Repeatable.")
  List<String> reset = new ArrayList<>();

  @Option(
      names = "--add-hba",
      paramLabel = "LINE",
      description = "Add a pg_hba.conf entry. Repeatable.")
  List<String> addHba = new ArrayList<>();

  @Option(
      names = "--remove-hba",
      paramLabel = "LINE",
      description = "Remove a pg_hba.conf entry. Repeatable.")
  List<String> removeHba = new ArrayList<>();

  @Option(
      names = "--restart",
      paramLabel = "on|off",
      description = "Run a rolling restart if a setting needs it. --yes does not imply this.")
  OnOff restart = OnOff.OFF;

  @Option(
      names = "--switch-back",
      description = "End that restart with a switchover to the original primary.")
  boolean switchBack;

  @Option(
      names = "--in-place",
      description = "Restart the primary without a switchover, which interrupts writes.")
  boolean inPlace;

  @Mixin SshOptions ssh = new SshOptions();

  public String cluster() {
    return cluster;
  }

  List<SettingChange> settings() {
    int count = set.size() + reset.size() + addHba.size() + removeHba.size();
    if (count == 0 || count > MAX_CHANGES) {
      throw ClientException.usage(
          "Give 1 to %d changes with --set, --reset, --add-hba or --remove-hba. 'failover readiness %s' lists the settings that differ."
              .formatted(MAX_CHANGES, cluster));
    }
    List<SettingChange> changes =
        Stream.concat(
                set.stream().map(SettingChange::parse), reset.stream().map(SettingChange::reset))
            .distinct()
            .toList();
    if (changes.stream().map(SettingChange::name).distinct().count() < changes.size()) {
      throw ClientException.usage("A setting is given twice, with different values.");
    }
    return changes;
  }
}
