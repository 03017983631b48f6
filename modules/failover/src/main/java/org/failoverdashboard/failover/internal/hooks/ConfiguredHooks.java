package org.failoverdashboard.failover.internal.hooks;

import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.HookStatus;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.HookRunner;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.failoverdashboard.regions.api.hooks.HookSettings;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/** Runs the commands of this instance's settings and reports their results. */
@SingletonBean
public final class ConfiguredHooks implements HookRunner {

  private static final Logger LOG = System.getLogger(ConfiguredHooks.class.getName());

  private final HookSettings settings;
  private final HookFailureStore failures;
  private final FenceTester tester;
  private final MonitoringService monitoring;
  private final EventEmitter emitter;
  private final Time time;
  private final Set<String> reportedUnusedHooks = ConcurrentHashMap.newKeySet();

  @Inject
  public ConfiguredHooks(
      HookSettings settings,
      DataSource database,
      MonitoringService monitoring,
      EventEmitter emitter,
      ThreadFactory threads,
      Time time) {
    this.settings = settings;
    this.failures = new HookFailureStore(database);
    this.tester = new FenceTester(settings, threads, time);
    this.monitoring = monitoring;
    this.emitter = emitter;
    this.time = time;
  }

  @Override
  public boolean has(Hook hook, Cluster cluster) {
    return settings.has(hook, cluster.name());
  }

  @Override
  public Optional<String> run(
      Hook hook, FailoverClaim claim, Map<String, String> values, BooleanSupplier shouldContinue)
      throws InterruptedException {
    String cluster = claim.topology().cluster().name();
    Actor instance = Actor.instance(monitoring.instanceName());
    List<String> arguments = settings.arguments(hook, cluster, values);
    // The arguments are not recorded, because they may contain credentials.
    Map<String, Object> startPayload =
        Map.of("hook", hook.name(), "executable", arguments.getFirst(), "term", claim.term());
    emitter.write(
        cluster,
        "failover.command_started",
        instance,
        claim.incident(),
        "starting the " + hook.label(),
        startPayload);

    CommandRunner.Result result =
        CommandRunner.run(arguments, settings.timeout(hook, cluster), shouldContinue, time);

    String summary = "the " + hook.label() + " " + result.summary();
    Map<String, Object> finishPayload = new HashMap<>(startPayload);
    finishPayload.put("duration_ms", result.duration().toMillis());
    finishPayload.put("output", result.output());
    if (result.exitCode() != null) {
      finishPayload.put("exit_code", result.exitCode());
    }
    emitter.write(
        cluster, "failover.command_finished", instance, claim.incident(), summary, finishPayload);
    String error = result.succeeded() ? null : summary;
    try {
      if (!result.outcome().equals(CommandRunner.CANCELED)) {
        failures.write(claim.id(), hook, error);
      }
    } catch (SQLException e) {
      LOG.log(
          Level.WARNING, "Cannot store the result of the " + hook.label() + " of " + cluster, e);
    }
    return Optional.ofNullable(error);
  }

  /** Returns the cached status; null if no command is configured. */
  public @Nullable HookStatus status(Cluster cluster) {
    if (settings.isEmpty()) {
      return null;
    }
    Stream<String> failureMessages =
        failures.recentFailures(cluster.id()).stream()
            .filter(failure -> !failure.blocked())
            .map(HookFailureStore.Failure::message);
    return new HookStatus(
        has(Hook.FENCE, cluster),
        has(Hook.FENCE_TEST, cluster),
        describeBlockingFailure(Hook.FENCE, cluster),
        describeBlockingFailure(Hook.BEFORE_PROMOTION, cluster),
        Stream.concat(failureMessages, tester.errors(cluster)).toList());
  }

  private @Nullable String describeBlockingFailure(Hook hook, Cluster cluster) {
    return failures.recentFailures(cluster.id()).stream()
        .filter(failure -> failure.blocked() && failure.hook().equals(hook.name()))
        .map(HookFailureStore.Failure::message)
        .findFirst()
        .orElse(null);
  }

  /** Starts the due fence tests and reads the failures of all instances. */
  public void refresh(ReadinessService readiness) throws SQLException {
    if (settings.isEmpty()) {
      return;
    }
    List<Cluster> clusters =
        monitoring.all().stream().map(observed -> observed.observations().cluster()).toList();
    for (String name : settings.unused(clusters.stream().map(Cluster::name).toList())) {
      if (!clusters.isEmpty() && reportedUnusedHooks.add(name)) {
        LOG.log(
            Level.WARNING, name + " matches no cluster and is ignored. Check the cluster name.");
      }
    }
    tester.startDueTests(
        clusters.stream()
            .filter(cluster -> readiness.latest(cluster.id()).filter(Readiness::isOurs).isPresent())
            .toList());
    failures.refresh();
  }

  /** Cancels the running fence tests. */
  public void stop() {
    tester.stop();
  }
}
