package org.failoverdashboard.bench.regions;

import static org.failoverdashboard.bench.regions.ReferenceDeployment.REGIONS;

import java.util.Optional;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.group.domain.DatabaseStatus;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.GroupView;

/** A group, created with the commands that users run. */
record GroupControlPlane(ReferenceDeployment deployment) implements ControlPlane {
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
        .allMatch(region -> view(region).filter(GroupView::toleratesLoss).isPresent());
  }

  @Override
  public boolean hasPrimary(int region) {
    return view(region)
        .filter(it -> it.has(it.named("region" + region).id(), DatabaseStatus.Role.PRIMARY))
        .isPresent();
  }

  @Override
  public boolean acceptsWrites(int region) {
    return hasPrimary(region);
  }

  @Override
  public void requestSwitchover(int region) {
    if (!hasPrimary(region)
        && view(region)
            .filter(it -> it.toleratesLoss() && it.state().switchoverTarget() == null)
            .isPresent()) {
      deployment.run("switch-control-primary", region);
    }
  }

  @Override
  public int targetSeconds() {
    return 12;
  }

  Optional<GroupView> view(int region) {
    try {
      return Optional.of(
          deployment
              .groupClient(region)
              .view(new HostPort(ReferenceDeployment.host(region), 9470)));
    } catch (GroupException _) {
      return Optional.empty();
    }
  }
}
