package org.failoverdashboard.bench.regions;

import static org.failoverdashboard.bench.regions.ReferenceDeployment.REGIONS;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.group.network.Json;

/** A group, created with the commands that users run. */
record GroupControlPlane(ReferenceDeployment deployment, Time time) implements ControlPlane {
  @Override
  public void create() {
    REGIONS.forEach(region -> {
      deployment.run("enroll", region);
      restart(region);
    });
  }

  @Override
  public void restart(int region) {
    deployment.run("start-instance", region);
  }

  @Override
  public boolean hasTwoStandbys() {
    return REGIONS.stream()
        .allMatch(region -> status(region).filter(GroupStatus::tolerant).isPresent());
  }

  @Override
  public boolean hasPrimary(int region) {
    return status(region).stream()
        .flatMap(it -> it.members().stream())
        .anyMatch(it ->
            it.name().equals("region" + region)
                && it.role() == GroupStatus.GroupMemberRole.PRIMARY);
  }

  @Override
  public boolean acceptsWrites(int region) {
    return hasPrimary(region);
  }

  @Override
  public void requestSwitchover(int region) {
    if (!hasPrimary(region) && hasTwoStandbys()) {
      deployment.run("switch-control-primary", region);
    }
  }

  @Override
  public int targetSeconds() {
    return 12;
  }

  /** Reads the member's file, because requests would add load during a failover. */
  private Optional<GroupStatus> status(int region) {
    try {
      return Optional.of(
              Json.read(
                  Files.readString(GroupFiles.in(deployment.dataDirectory(region)).status()),
                  GroupStatus.class))
          .filter(it -> it.observedAt().plusSeconds(1).isAfter(time.now()));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
