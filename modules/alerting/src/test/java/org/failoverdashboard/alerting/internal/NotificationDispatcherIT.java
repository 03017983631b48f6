package org.failoverdashboard.alerting.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.AlertScope;
import org.failoverdashboard.alerting.api.AlertSilence;
import org.failoverdashboard.alerting.api.ChannelForm;
import org.failoverdashboard.alerting.api.ChannelService.AlertRecipient;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.alerting.api.SilenceForm;
import org.failoverdashboard.alerting.domain.AlertEvaluator.AlertChange;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.alerting.domain.AlertRules;
import org.failoverdashboard.alerting.domain.NotificationFormatter;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.network.OutboundHttp;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.ReadyDatabase;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.standalone.SecretTools;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests delivery from two instances to working and failing receivers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("alerts")
class NotificationDispatcherIT {
  private static final Actor ANN = Actor.user("ann");
  static final LiveClusterViews NO_CLUSTERS =
      new LiveClusterViews() {
        @Override
        public List<ClusterView> clusters() {
          return List.of();
        }

        @Override
        public Optional<ClusterView> cluster(String name) {
          return Optional.empty();
        }
      };

  private static final HostPort SERVER = new HostPort("db.example.com", 5432);

  /** A cluster whose only node is in maintenance. */
  private static final Cluster ORDERS =
      new Cluster(
          new ClusterId(new UUID(0, 1)),
          "orders",
          Policy.DEFAULT,
          List.of(
              new Node(
                  new NodeId(new UUID(0, 2)),
                  "orders-1",
                  "eu-west-1",
                  SERVER,
                  SERVER,
                  Promotion.ALLOWED,
                  0,
                  true)),
          1,
          null,
          false,
          0);

  private final SystemTime time = new SystemTime();
  private final IdGenerator idGenerator = new UuidV7(time, new SecureRandom());
  private final List<DomainEvent> recordedEvents = Collections.synchronizedList(new ArrayList<>());
  private final EventStore eventStore = (_, events) -> recordedEvents.addAll(events);
  private final List<Receiver> receivers = new ArrayList<>();
  private final Queue<Thread> senderThreads = new ConcurrentLinkedQueue<>();

  /** Runs once, after a dispatcher has read the channels and before it claims one. */
  private final AtomicReference<Runnable> beforeClaim = new AtomicReference<>(() -> {});

  private ControlPostgres control;
  private StoredAlerts alerts;
  private StoredChannels channels;
  private List<NotificationDispatcher> dispatchers;
  private List<Cluster> maintenanceClusters;

  @BeforeAll
  void startServer(@TempDir Path directory) {
    control = new ControlPostgres(directory);
    ObjectMapper json = JsonMapper.builder().addModule(new JavaTimeModule()).build();
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    ChannelRows rows = new ChannelRows(json, SecretTools.cipher(key, null));
    AlertTransactions transactions =
        new AlertTransactions(control.dataSource(), new ReadyDatabase());
    NotificationSender sender =
        new NotificationSender(
            new NotificationFormatter(""),
            json,
            TrustedCertificates.sslContext(Optional.empty(), ""),
            OutboundHttp.DEFAULT,
            time);
    alerts =
        new StoredAlerts(
            transactions,
            rows,
            () -> maintenanceClusters,
            eventStore,
            (_, _) -> {},
            idGenerator,
            time);
    channels =
        new StoredChannels(
            transactions, rows, sender, eventStore, new FixedInventory(ORDERS), idGenerator, time);
    dispatchers =
        List.of(
            createDispatcher("one", transactions, rows, sender),
            createDispatcher("two", transactions, rows, sender));
  }

  private NotificationDispatcher createDispatcher(
      String name, AlertTransactions transactions, ChannelRows rows, NotificationSender sender) {
    return new NotificationDispatcher(
        transactions,
        rows,
        sender,
        NO_CLUSTERS,
        new FixedInventory() {
          @Override
          public List<Cluster> clusters() {
            beforeClaim.getAndSet(() -> {}).run();
            return maintenanceClusters;
          }
        },
        eventStore,
        name,
        task -> {
          Thread thread = Thread.ofVirtual().unstarted(task);
          senderThreads.add(thread);
          return thread;
        },
        idGenerator,
        time);
  }

  @AfterAll
  void stopServer() {
    control.close();
  }

  @BeforeEach
  void resetState() throws SQLException {
    control.execute("truncate alert, alert_channel, alert_route, alert_silence cascade");
    recordedEvents.clear();
    maintenanceClusters = List.of();
  }

  @AfterEach
  void closeReceivers() throws InterruptedException {
    receivers.forEach(Receiver::close);
    receivers.clear();
    finishSending();
  }

  private void finishSending() throws InterruptedException {
    for (Thread thread = senderThreads.poll(); thread != null; thread = senderThreads.poll()) {
      thread.join();
    }
  }

  @Test
  void notifiesOfAlertOpeningAndResolutionOnceAcrossInstances() throws SQLException {
    Receiver slack = createChannel("slack", ChannelType.SLACK);
    Receiver webhook = createChannel("webhook", ChannelType.WEBHOOK);
    openAlerts();

    deliverUntil(() -> slack.acceptedBodies().size() + webhook.acceptedBodies().size() == 2);
    alerts.applyChanges(List.of(new AlertChange.Resolved(alerts.open().getFirst())), ANN);
    deliverUntil(() -> slack.acceptedBodies().size() + webhook.acceptedBodies().size() == 4);
    await(() ->
        alerts.resolved(1).getFirst().deliveries().stream()
                .filter(Alert.DeliveryRecord::over)
                .count()
            == 2);
    dispatchers.forEach(NotificationDispatcher::deliver);

    assertThat(slack.acceptedBodies()).hasSize(2);
    assertThat(webhook.acceptedBodies())
        .extracting(body -> body.path("status").asText())
        .containsExactly("firing", "resolved");
    assertThat(recordedEvents).filteredOn(event -> event.type().equals("alert.told")).hasSize(4);
  }

  @Test
  void channelIsUntestedUntilItsCurrentAddressAcceptsANotification() throws SQLException {
    createChannel("here", ChannelType.WEBHOOK).enqueueStatus(503);
    channels.test("here", ANN);
    assertThat(channels.untested()).containsExactly("here");
    channels.test("here", ANN);
    assertThat(channels.untested()).isEmpty();

    createChannel("here", ChannelType.WEBHOOK);
    assertThat(channels.untested()).as("after a change of address").containsExactly("here");
    openAlerts();
    deliverUntil(() -> channels.untested().isEmpty());
  }

  @Test
  void hangingReceiverDoesNotBlockOthers() throws SQLException {
    Receiver hangingReceiver = createChannel("a-hangs", ChannelType.WEBHOOK);
    hangingReceiver.hang();
    Receiver healthyReceiver = createChannel("b-does-well", ChannelType.WEBHOOK);
    openAlerts();

    deliverUntil(() -> healthyReceiver.acceptedBodies().size() == 1);
    assertThat(hangingReceiver.acceptedBodies()).isEmpty();
    control.execute(
        "update alert_channel set busy_until = clock_timestamp() + interval '1 s' where name like 'a%'");
    dispatchers.forEach(NotificationDispatcher::renewClaims);
    control.execute(
        """
        do $$ begin
          assert exists (select from alert_channel where busy_until > clock_timestamp() + interval '9 s'),
            'somebody else may send there';
        end $$\
        """);
    hangingReceiver.resume();
    deliverUntil(() -> hangingReceiver.acceptedBodies().size() == 1);
  }

  @Test
  void notifiesAfterSilenceEnds() throws SQLException {
    Receiver receiver = createBackdatedChannel();
    AlertScope ordersScope =
        new AlertScope(List.of("orders"), List.of(), List.of(), List.of(), List.of());
    UUID silenceId = channels.silence(new SilenceForm(ordersScope, 60, "new disks"), ANN).id();
    openAlerts("orders");
    openAlerts("catalog");

    deliverUntil(() -> !receiver.acceptedBodies().isEmpty());
    assertThat(receiver.acceptedBodies().toString()).contains("catalog").doesNotContain("orders");
    assertThat(channels.silences()).extracting(AlertSilence::reason).containsExactly("new disks");

    channels.endSilence(silenceId, ANN);
    deliverUntil(() -> receiver.acceptedBodies().size() == 2);
    assertThat(receiver.acceptedBodies().getLast().toString())
        .contains("orders")
        .doesNotContain("catalog");
    assertThat(channels.silences()).isEmpty();
    assertThatThrownBy(() -> channels.endSilence(silenceId, ANN))
        .isInstanceOf(NotInInventoryException.class);
    assertThat(recordedEvents)
        .filteredOn(event -> event.cluster().equals(Optional.of("orders")))
        .extracting(DomainEvent::type)
        .containsSubsequence("alert.silenced", "alert.silence_ended");
  }

  @Test
  void staleChannelReadDoesNotResetRetryBackoff() throws Exception {
    Receiver receiver = createBackdatedChannel();
    receiver.enqueueStatus(503);
    openAlerts("orders");
    beforeClaim.set(() -> leaderDeliversUntil(() -> findChannel("here").failures() == 1));

    dispatchers.getLast().deliver();
    finishSending();

    assertThat(receiver.acceptedBodies()).isEmpty();
    assertThat(findChannel("here").failures()).isEqualTo(1);
  }

  /** Includes alerts that were resolved in the meantime. */
  @Test
  void deliversMissedAlertsOnceAfterReceiverRecovers() throws SQLException {
    Receiver failingReceiver = createBackdatedChannel();
    failingReceiver.enqueueStatus(503);
    failingReceiver.enqueueStatus(503);
    openAlerts("orders", "lag", "slow");
    leaderDeliversUntil(() -> findChannel("here").failures() == 1);
    resolve("lag");
    openAlerts("catalog");
    clearBackoff();
    leaderDeliversUntil(() -> findChannel("here").failures() == 2);
    assertThat(failingReceiver.acceptedBodies()).isEmpty();

    clearBackoff();
    leaderDeliversUntil(() -> findChannel("here").failures() == 0);
    resolve("slow");
    resolve("primary-lost");
    leaderDeliversUntil(
        () -> alerts.resolved(3).stream().allMatch(alert -> alert.deliveries().getFirst().over()));
    dispatchers.forEach(NotificationDispatcher::deliver);

    assertThat(failingReceiver.acceptedBodies())
        .flatExtracting(body -> body.path("alerts").valueStream().toList())
        .extracting(alert ->
            alert.path("labels").path("alertname").asText() + " " + alert.path("status").asText())
        .containsExactlyInAnyOrder(
            "lag resolved",
            "slow firing",
            "primary-lost firing",
            "slow resolved",
            "primary-lost resolved");
  }

  /** That a node is not ready is over a little after the work on it, and by that alone. */
  @Test
  void dropsSilencedWarningsWhenMaintenanceEnds() throws SQLException {
    String endSilencesSql = "update alert_silence set ends_at = clock_timestamp()";
    Receiver receiver = createBackdatedChannel();
    maintenanceClusters = List.of(ORDERS);
    openAlerts("orders", "lag", "not-ready", "slow");
    control.execute(endSilencesSql);
    resolve("not-ready");
    maintenanceClusters = List.of();
    resolve("lag");
    dispatchers.forEach(NotificationDispatcher::deliver);
    assertThat(channels.silences()).isEmpty();
    control.execute(endSilencesSql);

    deliverUntil(() -> !receiver.acceptedBodies().isEmpty());
    assertThat(receiver.acceptedBodies().toString())
        .contains("slow")
        .doesNotContain("lag", "not-ready");
  }

  /** Only the region alert and its resolution were sent. The cluster alerts never were. */
  @Test
  void keepsClusterAlertsSuppressedADayAfterRegionFailure() throws SQLException {
    Receiver receiver = createBackdatedChannel();
    openAlerts("region a", "region-lost");
    deliverUntil(() -> receiver.acceptedBodies().size() == 1);
    openAlerts("orders", "lag");
    control.execute("update alert set region = 'a', cluster = nullif(cluster, 'region a')");
    resolve("region-lost");
    deliverUntil(() -> receiver.acceptedBodies().size() == 2);
    await(() -> alerts.resolved(1).getFirst().deliveries().getFirst().over());
    resolve("lag");

    control.execute(
        """
        update alert set opened_at = opened_at - interval '25 h',
          resolved_at = resolved_at - case kind when 'lag' then interval '23:58' else '24:02' end\
        """);
    openAlerts("catalog");
    deliverUntil(() -> receiver.acceptedBodies().size() == 3);
    assertThat(receiver.acceptedBodies().getLast().toString())
        .contains("catalog")
        .doesNotContain("lag");
  }

  /** To which nothing is news that began before it. */
  private Receiver createBackdatedChannel() throws SQLException {
    Receiver receiver = createChannel("here", ChannelType.WEBHOOK);
    control.execute("update alert_channel set created_at = created_at - interval '9 d'");
    return receiver;
  }

  private void resolve(String kind) {
    alerts.applyChanges(
        alerts.open().stream()
            .filter(alert -> alert.kind().equals(kind))
            .<AlertChange>map(AlertChange.Resolved::new)
            .toList(),
        ANN);
  }

  @Test
  void reportsAndRetriesRejectedNotification() throws SQLException {
    Receiver strictReceiver = createChannel("strict", ChannelType.WEBHOOK);
    strictReceiver.enqueueStatus(400);
    openAlerts();

    leaderDeliversUntil(() -> findChannel("strict").failures() == 1);
    assertThat(findChannel("strict").trouble()).startsWith("The receiver returned HTTP 400");
    assertThat(findChannel("strict").nextTryAt()).isNull();
    leaderDeliversUntil(() -> findChannel("strict").failures() == 0);

    assertThat(strictReceiver.acceptedBodies()).hasSize(1);
    assertThat(findChannel("strict").trouble()).isNull();
  }

  /** Another alert may report a write outage, so one rejected notification must not delay it. */
  @ParameterizedTest
  @EnumSource(names = {"WEBHOOK", "ALERTMANAGER"})
  void rejectedNotificationDoesNotBlockOthers(ChannelType type) throws SQLException {
    Receiver strictReceiver = createChannel("strict", type);
    strictReceiver.enqueueStatus(400);
    openAlerts("orders");
    leaderDeliversUntil(() -> findChannel("strict").failures() == 1);

    openAlerts("catalog");
    Instant start = time.now();
    leaderDeliversUntil(() -> !strictReceiver.acceptedBodies().isEmpty());
    assertThat(time.now()).isBefore(start.plusSeconds(4));
    assertThat(strictReceiver.acceptedBodies().getFirst().toString())
        .contains("catalog")
        .doesNotContain("orders");
    leaderDeliversUntil(() -> findChannel("strict").lastDeliveryAt() != null);
    assertThat(findChannel("strict").trouble()).startsWith("The receiver returned HTTP 400");

    leaderDeliversUntil(() -> strictReceiver.acceptedBodies().size() == 2);
    assertThat(strictReceiver.acceptedBodies().getLast().toString())
        .contains("orders")
        .doesNotContain("catalog");
  }

  /**
   * Simultaneous alerts are sent and rejected together. The acceptable one must still be delivered.
   */
  @ParameterizedTest
  @EnumSource(names = {"WEBHOOK", "ALERTMANAGER"})
  void rejectedAlertKindDoesNotBlockOtherKinds(ChannelType type) throws SQLException {
    Receiver strictReceiver = createChannel("strict", type);
    strictReceiver.rejectContaining("standby-away");
    openAlerts("orders", "standby-away", "no-primary");
    leaderDeliversUntil(() -> findChannel("strict").failures() == 1);
    assertThat(strictReceiver.acceptedBodies()).isEmpty();

    Instant start = time.now();
    leaderDeliversUntil(() -> findChannel("strict").lastDeliveryAt() != null);

    assertThat(time.now()).isBefore(start.plusSeconds(4));
    assertThat(strictReceiver.acceptedBodies()).hasSize(1);
    assertThat(strictReceiver.acceptedBodies().getFirst().toString()).contains("no-primary");
    assertThat(findChannel("strict").trouble()).startsWith("The receiver returned HTTP 400");
    assertThat(alerts.open())
        .filteredOn(alert -> alert.deliveryTo("strict").isPresent())
        .extracting(Alert::kind)
        .containsExactly("no-primary");
  }

  @Test
  void honorsRequestedRetryDelay() throws SQLException {
    Receiver busyReceiver = createChannel("busy", ChannelType.WEBHOOK);
    busyReceiver.enqueueStatus(503);
    openAlerts("orders");
    leaderDeliversUntil(() -> findChannel("busy").failures() == 1);
    assertThat(findChannel("busy").nextTryAt()).isAfter(time.now());

    openAlerts("catalog");
    dispatchers.getFirst().deliver();
    assertThat(busyReceiver.acceptedBodies()).isEmpty();
    clearBackoff();
    leaderDeliversUntil(() -> findChannel("busy").failures() == 0);

    assertThat(busyReceiver.acceptedBodies()).hasSize(1);
  }

  @Test
  void retriesDeliveryImmediatelyAfterChannelEdit() throws SQLException {
    Receiver strictReceiver = createChannel("strict", ChannelType.WEBHOOK);
    strictReceiver.enqueueStatus(400);
    openAlerts();
    leaderDeliversUntil(() -> findChannel("strict").failures() == 1);

    channels.save("strict", new ChannelForm(null, null, "key", null, null, null), ANN);
    Instant start = time.now();
    leaderDeliversUntil(() -> !strictReceiver.acceptedBodies().isEmpty());

    assertThat(time.now()).isBefore(start.plusSeconds(4));
  }

  /** What the last address says to a try that began before is no fault of the new one. */
  @ParameterizedTest
  @ValueSource(ints = {200, 503})
  void ignoresDeliveryResultWhenChannelAddressChangedMeanwhile(int status) throws SQLException {
    Receiver oldReceiver = createChannel("here", ChannelType.WEBHOOK);
    oldReceiver.hang();
    oldReceiver.enqueueStatus(status);
    openAlerts();
    leaderDeliversUntil(() -> oldReceiver.requestCount() == 1);

    Receiver right = createChannel("here", ChannelType.WEBHOOK);
    oldReceiver.resume();
    Instant start = time.now();
    leaderDeliversUntil(() -> findChannel("here").lastDeliveryAt() != null);
    assertThat(time.now()).isBefore(start.plusSeconds(4));
    assertThat(right.acceptedBodies()).hasSize(1);
    assertThat(findChannel("here").failures()).isZero();
  }

  @Test
  void savingChannelDuringDeliverySendsNoDuplicate() throws SQLException {
    Receiver receiver = createChannel("here", ChannelType.WEBHOOK);
    receiver.hang();
    openAlerts();
    leaderDeliversUntil(() -> receiver.requestCount() == 1);

    channels.save("here", new ChannelForm(null, null, "key", null, null, null), ANN);
    receiver.resume();
    leaderDeliversUntil(
        () -> !alerts.open().getFirst().deliveries().isEmpty() || receiver.requestCount() > 1);
    assertThat(receiver.requestCount()).isOne();
  }

  /** Without the acknowledgment, PagerDuty would escalate. Repeating it adds nothing. */
  @Test
  void sendsAcknowledgmentToPagerDutyOnce() throws InterruptedException, SQLException {
    Receiver pager = createChannel("pager", ChannelType.PAGERDUTY);
    openAlerts();
    leaderDeliversUntil(() -> !alerts.open().getFirst().deliveries().isEmpty());
    alerts.acknowledge(alerts.open().getFirst().id(), ANN, null);
    leaderDeliversUntil(
        () -> alerts.open().getFirst().deliveries().getFirst().acknowledgmentSent());
    finishSending();
    dispatchers.forEach(NotificationDispatcher::deliver);
    finishSending();

    assertThat(pager.acceptedBodies())
        .extracting(body -> body.path("event_action").asText())
        .containsExactly("trigger", "acknowledge");
  }

  @Test
  void reportsRejectedMailRecipients() throws IOException, SQLException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual()
          .start(() ->
              MailSenderTest.serveRejectingRecipient(
                  "bob", "250 taken", server, new ArrayList<>()));
      String address = "smtp://127.0.0.1:" + server.getLocalPort();
      List<String> to = List.of("ann@example.com", "bob@example.com");
      channels.save("mail", new ChannelForm(null, address, null, null, "me@example.com", to), ANN);
      openAlerts();

      leaderDeliversUntil(() -> findChannel("mail").lastDeliveryAt() != null);
      assertThat(findChannel("mail").trouble()).endsWith("but not for bob@example.com");
      assertThat(findChannel("mail").failures()).isZero();
    }
  }

  @Test
  void undecryptableChannelDoesNotBlockOthers() throws SQLException {
    createChannel("closed", ChannelType.WEBHOOK);
    createChannel("open", ChannelType.WEBHOOK);
    control.execute(
        "update alert_channel set sealed_target = sealed_target || '\\x00' where name = 'closed'");

    assertThat(channels.targets(false)).containsOnlyKeys("open");
    assertThat(findChannel("closed").failures()).as("the leader may be able to read it").isZero();
    assertThat(channels.targets(true)).containsOnlyKeys("open");
    assertThat(findChannel("closed").trouble())
        .startsWith("The channel address cannot be decrypted");
    assertThat(findChannel("closed").failures()).isEqualTo(2);
  }

  @Test
  void notifiesNewRecipientOfOpenAlerts() throws SQLException {
    Receiver first = createChannel("here", ChannelType.WEBHOOK);
    openAlerts();
    deliverUntil(() -> first.acceptedBodies().size() == 1);
    await(() -> !alerts.open().getFirst().deliveries().isEmpty());

    Receiver second = createChannel("here", ChannelType.WEBHOOK);
    deliverUntil(() -> second.acceptedBodies().size() == 1);

    channels.save("here", new ChannelForm(null, null, "key", null, null, null), ANN);
    assertThat(findChannel("here").shown()).isEqualTo(second.address().replace("/alerts", ""));
    assertThat(alerts.open().getFirst().deliveries()).hasSize(1);
  }

  @Test
  void clearsChannelFailuresWhenNothingIsPendingOrTestSucceeds() throws SQLException {
    Receiver receiver = createChannel("here", ChannelType.WEBHOOK);
    String markFailedSql =
        "update alert_channel set failures = 2, trouble = 'The receiver returned HTTP 503'";

    control.execute(markFailedSql);
    dispatchers.forEach(NotificationDispatcher::deliver);
    assertThat(findChannel("here").failures()).isZero();
    assertThat(receiver.acceptedBodies()).isEmpty();

    control.execute(markFailedSql);
    channels.test("here", ANN);
    assertThat(findChannel("here").failures()).isZero();
    assertThat(findChannel("here").trouble()).isNull();
  }

  @Test
  void recipientPreviewConsidersMaintenanceAndBroadcastAlerts() {
    createChannel("chat", ChannelType.SLACK);
    createChannel("pager", ChannelType.WEBHOOK);
    channels.replaceRoutes(List.of(new AlertRoute(null, List.of("pager"), false, null)), null, ANN);

    assertThat(channels.recipients("lag", null)).containsExactly(new AlertRecipient("pager", 0));
    assertThat(channels.recipients("lag", "orders")).isEmpty();
    assertThat(channels.recipients("primary-lost", "orders"))
        .containsExactly(new AlertRecipient("pager", 0));
    assertThat(channels.recipients("control-database-away", null))
        .containsExactly(new AlertRecipient("chat", 0), new AlertRecipient("pager", 0));
  }

  @Test
  void rejectsChannelWithForbiddenAddress() {
    ChannelForm form = new ChannelForm(null, "http://169.254.169.254/x", null, null, null, null);

    assertThatThrownBy(() -> channels.save("here", form, ANN))
        .isInstanceOf(InvalidInputException.class);
    assertThat(channels.all()).isEmpty();
  }

  @Test
  void testNotificationReportsReceiverResponse() {
    Receiver receiver = createChannel("here", ChannelType.SLACK);
    receiver.enqueueStatus(404);

    assertThat(channels.test("here", ANN).taken()).isFalse();
    dispatchers.forEach(NotificationDispatcher::deliver);
    assertThat(findChannel("here").trouble()).contains("test", "HTTP 404");
    assertThat(channels.test("here", ANN).taken()).isTrue();
    assertThat(findChannel("here").trouble()).isNull();
    assertThat(receiver.acceptedBodies().getFirst().path("text").asText())
        .contains("Test notification sent by ann");
  }

  /** A receiver that keeps alerts until they are resolved would otherwise keep it forever. */
  @Test
  void testNotificationResolvesItself() {
    Receiver receiver = createChannel("here", ChannelType.WEBHOOK);

    assertThat(channels.test("here", ANN).taken()).isTrue();
    assertThat(receiver.acceptedBodies())
        .extracting(body -> body.path("alerts").path(0).path("status").asText())
        .containsExactly("firing", "resolved");
  }

  private Receiver createChannel(String name, ChannelType type) {
    Receiver receiver = new Receiver();
    receivers.add(receiver);
    channels.save(
        name,
        new ChannelForm(
            type.name(),
            receiver.address(),
            type == ChannelType.PAGERDUTY ? "key" : null,
            null,
            null,
            null),
        ANN);
    return receiver;
  }

  private void openAlerts() throws SQLException {
    openAlerts("orders");
  }

  private void openAlerts(String cluster) throws SQLException {
    openAlerts(cluster, "primary-lost");
  }

  /** Opens backdated alerts, so that their grouping delay has already passed. */
  private void openAlerts(String cluster, String... kinds) throws SQLException {
    AlertMatch alertMatch = new AlertMatch(cluster, cluster, null, List.of(), "lost");
    alerts.applyChanges(
        AlertRules.RULES.stream()
            .filter(kind -> List.of(kinds).contains(kind.id()))
            .<AlertChange>map(kind -> new AlertChange.Opened(kind, alertMatch, null))
            .toList(),
        ANN);
    control.execute("update alert set opened_at = opened_at - interval '1 min'");
  }

  private void clearBackoff() throws SQLException {
    control.execute("update alert_channel set next_try_at = null");
  }

  private NotificationChannel findChannel(String name) {
    return channels.all().stream().filter(it -> it.name().equals(name)).findFirst().orElseThrow();
  }

  private void deliverUntil(BooleanSupplier condition) {
    await(() -> {
      dispatchers.forEach(NotificationDispatcher::deliver);
      return condition.getAsBoolean();
    });
  }

  private void leaderDeliversUntil(BooleanSupplier condition) {
    await(() -> {
      dispatchers.getFirst().deliver();
      return condition.getAsBoolean();
    });
  }

  private void await(BooleanSupplier condition) {
    Eventually.holds("what the test asks for", Duration.ofMinutes(1), condition::getAsBoolean);
  }
}
