package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.plan.Results.assertCompleted;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.junit.jupiter.api.Test;

/** How a switchover treats logical consumers and pooled clients. */
final class SwitchoverClientsTest extends LivingPrimary
    implements SlotHandover, HookRunner, SwitchoverOptions.Environment {
  private PrimaryShutdown shutdown = PrimaryShutdown.NONE;
  private boolean slotLost;
  private long consumerPosition;

  @Test
  void logicalSlotConsumersStopBeforePromotion() throws InterruptedException {
    world.writesBackgroundWal = true;

    assertCompleted(switchOver());
    assertThat(consumerPosition).isLessThanOrEqualTo(world.forkPosition);
    assertThat(world.log)
        .containsSubsequence(
            "quiesce alpha", "stop consumers", "quiesce alpha", "promote beta", "slots moved")
        .doesNotContain("slots removed");
  }

  @Test
  void lostSlotCausesRollbackThatResumesClientsBeforeFailureHook() throws InterruptedException {
    slotLost = true;
    world.hooks = this;

    assertThat(switchOver()).isEqualTo(new FailoverResult.Abandoned("logical-slot-loss", "cdc"));
    assertThat(world.alphaAcceptsWrites()).isTrue();
    assertThat(world.log)
        .containsSubsequence("release alpha", "resume clients", "AFTER_FAILURE", "slots removed")
        .doesNotContain("slots moved");
  }

  @Test
  void pausesClientsOnlyAfterThePreparation() throws InterruptedException {
    assertCompleted(switchOver());

    assertThat(world.log)
        .containsSubsequence("await stream of gamma", "pause clients", "quiesce alpha");
  }

  @Test
  void stopsThePrimaryWhileTheTargetStillStreams() throws InterruptedException {
    shutdown = _ -> world.log.add("stop alpha");

    assertCompleted(switchOver());
    assertThat(world.log)
        .containsSubsequence("catch up beta", "stop alpha", "cut beta", "promote beta");
  }

  @Test
  void switchoverCompletesEvenIfPrimaryCannotBeStopped() throws InterruptedException {
    shutdown =
        _ -> {
          throw new NodeOperationException(false, "no route to host");
        };

    assertCompleted(switchOver());
  }

  private FailoverResult switchOver() throws InterruptedException {
    return switchover()
        .begin(
            new SwitchoverOptions(
                LivingWorld.options(cluster).plan(),
                Set.of(),
                PauseLimit.DEFAULT,
                false,
                this,
                shutdown,
                this));
  }

  @Override
  public void pauseClients() {
    world.log.add("pause clients");
  }

  @Override
  public void resumeClients() {
    world.log.add("resume clients");
  }

  @Override
  public boolean stopConsumers() throws NodeOperationException {
    world.call("stop consumers");
    if (slotLost) {
      throw new NodeOperationException(false, "cdc");
    }
    consumerPosition = world.server("alpha").position;
    return true;
  }

  @Override
  public void cancel() {
    world.log.add("slots removed");
  }

  @Override
  public void complete() {
    world.log.add("slots moved");
  }

  @Override
  public boolean has(Hook hook, Cluster hookCluster) {
    return true;
  }

  @Override
  public Optional<String> run(
      Hook hook, FailoverClaim claim, Map<String, String> values, BooleanSupplier mayProceed) {
    world.log.add(hook.name());
    return Optional.empty();
  }
}
