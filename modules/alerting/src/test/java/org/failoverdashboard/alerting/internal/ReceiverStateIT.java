package org.failoverdashboard.alerting.internal;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.failoverdashboard.alerting.domain.InstanceAlerts.DATABASE_UNAVAILABLE;
import static org.failoverdashboard.alerting.domain.InstanceAlerts.FAILOVER_UNAVAILABLE;
import static org.failoverdashboard.alerting.domain.InstanceAlerts.TASK_STALLED;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Gatherers;
import org.failoverdashboard.alerting.api.AffectedCluster;
import org.failoverdashboard.alerting.api.AffectedCluster.LossState;
import org.failoverdashboard.alerting.api.AffectedCluster.WriteState;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertOutcome;
import org.failoverdashboard.alerting.api.AlertScope;
import org.failoverdashboard.alerting.api.ChannelForm;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.api.SilenceForm;
import org.failoverdashboard.alerting.domain.AlertEvaluator.AlertChange;
import org.failoverdashboard.alerting.domain.AlertRule;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.alerting.domain.AlertRules;
import org.failoverdashboard.alerting.domain.NotificationFormatter;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.network.OutboundHttp;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.fixtures.ReadyDatabase;
import org.failoverdashboard.regions.standalone.SecretTools;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Takes every alert kind through its whole life, and compares each receiver's state with ours after
 * every step. The store, the dispatcher and the HTTP requests are real; the clock is not.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("core")
class ReceiverStateIT {
  private static final Actor ANN = Actor.user("ann");
  private static final List<String> KINDS = AlertRules.RULES.stream().map(AlertRule::id).toList();
  private static final AlertOutcome RECOVERED = new AlertOutcome(true, "It has recovered");

  /** An unresolved PagerDuty incident. */
  private record Page(Severity severity, boolean acknowledged) {}

  private final ManualTime time = new ManualTime();
  private final Receiver webhook = new Receiver();
  private final Receiver pager = new Receiver();
  private final Receiver chat = new Receiver();
  private final List<Thread> senders = new ArrayList<>();
  private ControlPostgres control;
  private StoredAlerts alerts;
  private StoredChannels channels;
  private NotificationDispatcher dispatcher;
  private UnstoredAlerts unstored;

  @BeforeAll
  void start(@TempDir Path directory) {
    // The database purges resolved alerts by its own clock.
    time.pass(Duration.ofSeconds(Duration.between(time.now(), Instant.now()).toSeconds()));
    control = new ControlPostgres(directory);
    var json = new JsonMapper();
    var key = Base64.getEncoder().encodeToString(new byte[32]);
    var rows = new ChannelRows(json, SecretTools.cipher(key, null));
    var transactions = new AlertTransactions(control.dataSource(), new ReadyDatabase());
    var tls = TrustedCertificates.sslContext(Optional.empty(), "");
    var sender =
        new NotificationSender(
            new NotificationFormatter(""), json, tls, OutboundHttp.DEFAULT, time);
    var inventory = new FixedInventory();
    EventStore events = (_, _) -> {};
    IdGenerator ids = UUID::randomUUID;
    ThreadFactory threads =
        task -> {
          senders.add(Thread.ofVirtual().unstarted(task));
          return senders.getLast();
        };
    alerts = new StoredAlerts(transactions, rows, List::of, events, (_, _) -> {}, ids, time);
    channels = new StoredChannels(transactions, rows, sender, events, inventory, ids, time);
    var live = NotificationDispatcherIT.NO_CLUSTERS;
    dispatcher =
        new NotificationDispatcher(
            transactions, rows, sender, live, inventory, events, "one", threads, ids, time);
    unstored = new UnstoredAlerts(alerts::lastKnownOpen, sender, threads, ids, time);
    Map.of("webhook", webhook, "pagerduty", pager, "slack", chat)
        .forEach((type, it) ->
            channels.save(type, new ChannelForm(type, it.address(), "key", null, null, null), ANN));
    unstored.setTargets(channels.targets(true));
  }

  @AfterAll
  void stop() {
    List.of(webhook, pager, chat).forEach(Receiver::close);
    control.close();
  }

  @BeforeEach
  void reset() throws SQLException {
    control.execute("truncate alert, alert_silence cascade");
    List.of(webhook, pager, chat).forEach(it -> it.acceptedBodies().clear());
  }

  /**
   * Each step changes every other kind first, so that groups are changed in part.
   *
   * @param shared whether a group shares its cluster, region and incident, so that some of its
   *     alerts cover or delay others
   * @param silencedHalf the kinds that end during their silence
   */
  @ParameterizedTest
  @CsvSource({"1, false, 0", "3, false, 0", "20, false, 1", "20, true, 0", "7, true, 1"})
  void receiversFollowEveryKind(int groupSize, boolean shared, int silencedHalf) {
    Set<String> due = new HashSet<>();
    for (var group : AlertRules.RULES.stream().gather(Gatherers.windowFixed(groupSize)).toList()) {
      alerts.applyChanges(
          group.stream().map(it -> open(it, (shared ? group.getFirst() : it).id())).toList(), ANN);
      deliver(dispatcher::deliver, 6);
      List<Alert> open = alerts.open();
      Set<UUID> covered = alerts.coveringKeys(open).keySet();
      open.stream().filter(it -> !covered.contains(it.id())).forEach(it -> due.add(it.kind()));
    }
    compare("opening", due);
    if (!shared) {
      assertThat(firingKinds()).containsExactlyInAnyOrderElementsOf(KINDS);
    }

    step("pause", due, it -> new AlertChange.Updated(it.withRemedy("Resume the cluster.")));
    AlertOutcome unconfirmed = new AlertOutcome(false, "Automatic failover is paused");
    step("pause", due, it -> new AlertChange.Updated(it.withOutcome(unconfirmed)));
    step(
        "review",
        due,
        it -> {
          alerts.acknowledge(it.id(), ANN, "reviewed");
          return new AlertChange.Updated(withState(it, it.clusters().getFirst().writes()));
        });

    List<Alert> posted =
        alerts.open().stream().filter(it -> it.deliveryTo("slack").isPresent()).toList();
    chat.acceptedBodies().clear();
    List<UUID> silences = List.of(silence(i -> i % 2 == 0), silence(i -> i % 2 == 1));
    compare("silence", due);
    channels.endSilence(silences.get(1 - silencedHalf), ANN);

    // Warnings end during the outage of their cluster, and critical alerts before their warnings.
    for (int third : List.of(0, 1, 2)) {
      AlertOutcome outcome = third == 1 ? new AlertOutcome(false, "It was dismissed") : RECOVERED;
      change(
          i -> i % 3 == third,
          it -> new AlertChange.Resolved(withState(it, WriteState.WORKING).withOutcome(outcome)));
      compare("recovery", due);
    }
    deliver(dispatcher::deliver, 3 * 86_400);

    assertThat(alerts.open()).isEmpty();
    assertThat(posted)
        .allSatisfy(it ->
            assertThat(chat.acceptedBodies().toString().contains(summary(it.kind())))
                .as("a chat message about the end of %s", it.kind())
                .isEqualTo(KINDS.indexOf(it.kind()) % 2 != silencedHalf));
    assertThat(alerts.resolved(KINDS.size()))
        .flatMap(Alert::deliveries)
        .allMatch(Alert.DeliveryRecord::over);
  }

  /** These alerts cannot be paused, reviewed or silenced, but they are grouped. */
  @Test
  void receiversFollowUnstoredAlerts() {
    List<AlertRule> open =
        new ArrayList<>(List.of(DATABASE_UNAVAILABLE, FAILOVER_UNAVAILABLE, TASK_STALLED));
    open.forEach(
        it -> unstored.open(it, new AlertMatch(it.id(), null, null, List.of(), summary(it.id()))));
    while (!open.isEmpty()) {
      deliver(unstored::deliver, 30);
      assertThat(firingKinds()).isEqualTo(open.stream().map(AlertRule::id).collect(toSet()));
      assertThat(pages().values()).containsExactly(new Page(Severity.CRITICAL, false));
      unstored.end(open.removeFirst(), _ -> Optional.of(RECOVERED));
    }
    deliver(unstored::deliver, 30);

    assertThat(firingKinds()).isEmpty();
    assertThat(pages()).isEmpty();
  }

  private static AlertChange open(AlertRule rule, String cluster) {
    WriteState writes = rule.severity() == Severity.CRITICAL ? WriteState.DOWN : WriteState.WORKING;
    var affected = new AffectedCluster(cluster, List.of(), List.of(), writes, LossState.POSSIBLE);
    UUID incident = new UUID(0, cluster.hashCode());
    String summary = summary(rule.id());
    var match =
        new AlertMatch(
            cluster, cluster, cluster, List.of(), summary, null, List.of(affected), incident, null);
    return new AlertChange.Opened(rule, match, null);
  }

  private static String summary(String kind) {
    return "(" + kind + ")";
  }

  /** Returns the alert after its loss was reviewed. */
  private static Alert withState(Alert alert, WriteState writes) {
    return alert.withClusters(
        List.of(
            new AffectedCluster(
                alert.subject(), List.of(), List.of(), writes, LossState.NO_FAILOVER)));
  }

  private UUID silence(IntPredicate kindIndex) {
    List<String> kinds = KINDS.stream().filter(it -> kindIndex.test(KINDS.indexOf(it))).toList();
    var scope = new AlertScope(List.of(), List.of(), List.of(), kinds, List.of());
    return channels.silence(new SilenceForm(scope, 60, "planned work"), ANN).id();
  }

  private void step(String name, Set<String> due, Function<Alert, AlertChange> change) {
    for (int half : List.of(0, 1)) {
      change(i -> i % 2 == half, change);
      compare(name, due);
    }
  }

  private void change(IntPredicate kindIndex, Function<Alert, AlertChange> change) {
    alerts.applyChanges(
        alerts.open().stream()
            .filter(it -> kindIndex.test(KINDS.indexOf(it.kind())))
            .map(change)
            .toList(),
        ANN);
  }

  /**
   * @param due the kinds that no other alert covered, which every receiver must have
   */
  private void compare(String step, Set<String> due) {
    deliver(dispatcher::deliver, 1);
    deliver(dispatcher::deliver, 20);
    List<Alert> open = alerts.open();
    List<Alert> expected = open.stream().filter(it -> due.contains(it.kind())).toList();
    assertThat(firingKinds())
        .as("the webhook after the %s", step)
        .containsAll(expected.stream().map(Alert::kind).toList())
        .isSubsetOf(open.stream().map(Alert::kind).toList());
    assertThat(expected).allMatch(it -> it.deliveryTo("pagerduty").isPresent());
    assertThat(pages())
        .as("PagerDuty after the %s", step)
        .isEqualTo(
            open.stream()
                .filter(it -> it.deliveryTo("pagerduty").isPresent())
                .collect(
                    toMap(
                        it -> it.deliveryTo("pagerduty").orElseThrow().notice().toString(),
                        it -> new Page(it.severity(), it.acknowledged() != null),
                        (a, b) ->
                            new Page(
                                a.severity() == Severity.CRITICAL ? a.severity() : b.severity(),
                                a.acknowledged() && b.acknowledged()))));
  }

  /** Lets time pass, and delivers until nothing is due. */
  private void deliver(Runnable delivery, int seconds) {
    time.pass(Duration.ofSeconds(seconds));
    for (int round = 0; round < 5; round++) {
      delivery.run();
      if (senders.isEmpty()) {
        return;
      }
      senders.forEach(it -> assertThatCode(it::join).doesNotThrowAnyException());
      senders.clear();
    }
    throw new AssertionError("Notifications are still due after five rounds of deliveries");
  }

  /** The webhook keeps the latest status of each fingerprint. */
  private Set<String> firingKinds() {
    return webhook.acceptedBodies().stream()
        .flatMap(body -> body.path("alerts").valueStream())
        .collect(toMap(it -> it.path("fingerprint").asText(), it -> it, (_, later) -> later))
        .values()
        .stream()
        .filter(it -> it.path("status").asText().equals("firing"))
        .map(it -> it.at("/labels/alertname").asText())
        .collect(toSet());
  }

  /** PagerDuty does not change an open incident on a trigger, and drops events for unknown keys. */
  private Map<String, Page> pages() {
    Map<String, Page> pages = new HashMap<>();
    for (JsonNode event : pager.acceptedBodies()) {
      String key = event.path("dedup_key").asText();
      boolean critical = event.at("/payload/severity").asText().equals("critical");
      switch (event.path("event_action").asText()) {
        case "trigger" ->
            pages.putIfAbsent(
                key, new Page(critical ? Severity.CRITICAL : Severity.WARNING, false));
        case "acknowledge" -> pages.computeIfPresent(key, (_, it) -> new Page(it.severity(), true));
        case "resolve" -> pages.remove(key);
        default -> throw new AssertionError("PagerDuty would reject " + event);
      }
    }
    return pages;
  }
}
