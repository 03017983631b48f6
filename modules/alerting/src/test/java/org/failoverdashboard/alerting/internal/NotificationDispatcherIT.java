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
import org.failoverdashboard.regions.api.secrets.SecretTools;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests delivery from two instances to working and failing receivers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NotificationDispatcherIT {
  private static final Actor ANN = Actor.person("ann");
  private static final LiveClusterViews NOBODY =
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

  /** On whose only node somebody works. */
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
  private final List<DomainEvent> told = Collections.synchronizedList(new ArrayList<>());
  private final EventStore history = (_, events) -> told.addAll(events);
  private final List<Receiver> receivers = new ArrayList<>();
  private final Queue<Thread> sending = new ConcurrentLinkedQueue<>();

  /** Runs once, after a dispatcher has read the channels and before it claims one. */
  private final AtomicReference<Runnable> beforeClaim = new AtomicReference<>(() -> {});

  private ControlPostgres control;
  private StoredAlerts alerts;
  private StoredChannels channels;
  private List<NotificationDispatcher> observers;
  private List<Cluster> worked;

  @BeforeAll
  void startServer(@TempDir Path directory) {
    control = new ControlPostgres(directory);
    ObjectMapper json = JsonMapper.builder().addModule(new JavaTimeModule()).build();
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    ChannelRows rows = new ChannelRows(json, SecretTools.cipher(key, null));
    AlertTransactions transactions =
        new AlertTransactions(control.dataSource(), new ReadyDatabase());
    NotificationSender post =
        new NotificationSender(
            new NotificationFormatter(""),
            json,
            TrustedCertificates.sslContext(Optional.empty(), ""),
            OutboundHttp.DEFAULT,
            time);
    alerts =
        new StoredAlerts(
            transactions, rows, () -> worked, history, (_, _) -> {}, idGenerator, time);
    channels =
        new StoredChannels(
            transactions,
            rows,
            post,
            history,
            name -> Optional.of(name).filter(ORDERS.name()::equals).map(_ -> ORDERS),
            idGenerator,
            time);
    observers =
        List.of(
            observer("one", transactions, rows, post), observer("two", transactions, rows, post));
  }

  private NotificationDispatcher observer(
      String name, AlertTransactions transactions, ChannelRows rows, NotificationSender post) {
    return new NotificationDispatcher(
        transactions,
        rows,
        post,
        NOBODY,
        () -> {
          beforeClaim.getAndSet(() -> {}).run();
          return worked;
        },
        history,
        Actor.observer(name),
        work -> {
          Thread thread = Thread.ofVirtual().unstarted(work);
          sending.add(thread);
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
  void forget() throws SQLException {
    control.execute("truncate alert, alert_channel, alert_route, alert_silence cascade");
    told.clear();
    worked = List.of();
  }

  @AfterEach
  void closeReceivers() throws InterruptedException {
    receivers.forEach(Receiver::close);
    receivers.clear();
    finishSending();
  }

  private void finishSending() throws InterruptedException {
    for (Thread thread = sending.poll(); thread != null; thread = sending.poll()) {
      thread.join();
    }
  }

  @Test
  void sendsOpeningAndResolutionOnceAcrossInstances() throws SQLException {
    Receiver slack = channel("slack", ChannelType.SLACK);
    Receiver webhook = channel("webhook", ChannelType.WEBHOOK);
    open();

    deliverUntil(() -> slack.taken().size() + webhook.taken().size() == 2);
    alerts.change(List.of(new AlertChange.Resolved(alerts.open().getFirst())), ANN);
    deliverUntil(() -> slack.taken().size() + webhook.taken().size() == 4);
    await(() ->
        alerts.resolved(1).getFirst().told().stream().filter(Alert.DeliveryRecord::over).count()
            == 2);
    observers.forEach(NotificationDispatcher::deliver);

    assertThat(slack.taken()).hasSize(2);
    assertThat(webhook.taken())
        .extracting(body -> body.path("status").asText())
        .containsExactly("firing", "resolved");
    assertThat(told).filteredOn(event -> event.type().equals("alert.told")).hasSize(4);
  }

  @Test
  void hangingReceiverDoesNotBlockOthers() throws SQLException {
    Receiver hanging = channel("a-hangs", ChannelType.WEBHOOK);
    hanging.hang();
    Receiver well = channel("b-does-well", ChannelType.WEBHOOK);
    open();

    deliverUntil(() -> well.taken().size() == 1);
    assertThat(hanging.taken()).isEmpty();
    control.execute(
        "update alert_channel set busy_until = clock_timestamp() + interval '1 s' where name like 'a%'");
    observers.forEach(NotificationDispatcher::renewClaims);
    control.execute(
        """
        do $$ begin
          assert exists (select from alert_channel where busy_until > clock_timestamp() + interval '9 s'),
            'somebody else may send there';
        end $$\
        """);
    hanging.goOn();
    deliverUntil(() -> hanging.taken().size() == 1);
  }

  @Test
  void notifiesAfterSilenceEnds() throws SQLException {
    Receiver here = channelOfLongAgo();
    AlertScope orders =
        new AlertScope(List.of("orders"), List.of(), List.of(), List.of(), List.of());
    UUID silence = channels.silence(new SilenceForm(orders, 60, "new disks"), ANN).id();
    open("orders");
    open("catalog");

    deliverUntil(() -> !here.taken().isEmpty());
    assertThat(here.taken().toString()).contains("catalog").doesNotContain("orders");
    assertThat(channels.silences()).extracting(AlertSilence::reason).containsExactly("new disks");

    channels.endSilence(silence, ANN);
    deliverUntil(() -> here.taken().size() == 2);
    assertThat(here.taken().getLast().toString()).contains("orders").doesNotContain("catalog");
    assertThat(channels.silences()).isEmpty();
    assertThatThrownBy(() -> channels.endSilence(silence, ANN))
        .isInstanceOf(NotInInventoryException.class);
    assertThat(told)
        .extracting(DomainEvent::type)
        .containsSubsequence("alert.silenced", "alert.silence_ended");
  }

  @Test
  void keepsTheBackoffOfAnAttemptThatEndedAfterTheChannelWasRead() throws Exception {
    Receiver receiver = channelOfLongAgo();
    receiver.answerNext(503);
    open("orders");
    beforeClaim.set(() -> leaderDeliversUntil(() -> known("here").failures() == 1));

    observers.getLast().deliver();
    finishSending();

    assertThat(receiver.taken()).isEmpty();
    assertThat(known("here").failures()).isEqualTo(1);
  }

  /** Includes alerts that were resolved in the meantime. */
  @Test
  void deliversMissedAlertsOnceAfterReceiverRecovers() throws SQLException {
    Receiver away = channelOfLongAgo();
    away.answerNext(503);
    away.answerNext(503);
    open("orders", "lag", "slow");
    leaderDeliversUntil(() -> known("here").failures() == 1);
    resolve("lag");
    open("catalog");
    tryNow();
    leaderDeliversUntil(() -> known("here").failures() == 2);
    assertThat(away.taken()).isEmpty();

    tryNow();
    leaderDeliversUntil(() -> known("here").failures() == 0);
    resolve("slow");
    resolve("primary-lost");
    leaderDeliversUntil(
        () -> alerts.resolved(3).stream().allMatch(alert -> alert.told().getFirst().over()));
    observers.forEach(NotificationDispatcher::deliver);

    assertThat(away.taken())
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
    String later = "update alert_silence set ends_at = clock_timestamp()";
    Receiver here = channelOfLongAgo();
    worked = List.of(ORDERS);
    open("orders", "lag", "not-ready", "slow");
    control.execute(later);
    resolve("not-ready");
    worked = List.of();
    resolve("lag");
    observers.forEach(NotificationDispatcher::deliver);
    assertThat(channels.silences()).isEmpty();
    control.execute(later);

    deliverUntil(() -> !here.taken().isEmpty());
    assertThat(here.taken().toString()).contains("slow").doesNotContain("lag", "not-ready");
  }

  /** They were never told: the lost region was, and its end. */
  @Test
  void keepsClusterAlertsSuppressedADayAfterRegionFailure() throws SQLException {
    Receiver here = channelOfLongAgo();
    open("region a", "region-lost");
    deliverUntil(() -> here.taken().size() == 1);
    open("orders", "lag");
    control.execute("update alert set region = 'a'");
    resolve("region-lost");
    deliverUntil(() -> here.taken().size() == 2);
    await(() -> alerts.resolved(1).getFirst().told().getFirst().over());
    resolve("lag");

    control.execute(
        """
        update alert set opened_at = opened_at - interval '25 h',
          resolved_at = resolved_at - case kind when 'lag' then interval '23 h' else '25 h' end\
        """);
    open("catalog");
    deliverUntil(() -> here.taken().size() == 3);
    assertThat(here.taken().getLast().toString()).contains("catalog").doesNotContain("lag");
  }

  /** To which nothing is news that began before it. */
  private Receiver channelOfLongAgo() throws SQLException {
    Receiver here = channel("here", ChannelType.WEBHOOK);
    control.execute("update alert_channel set created_at = created_at - interval '9 d'");
    return here;
  }

  private void resolve(String kind) {
    alerts.change(
        alerts.open().stream()
            .filter(alert -> alert.kind().equals(kind))
            .<AlertChange>map(AlertChange.Resolved::new)
            .toList(),
        ANN);
  }

  @Test
  void reportsAndRetriesRejectedNotification() throws SQLException {
    Receiver strict = channel("strict", ChannelType.WEBHOOK);
    strict.answerNext(400);
    open();

    leaderDeliversUntil(() -> known("strict").failures() == 1);
    assertThat(known("strict").trouble()).startsWith("The receiver returned HTTP 400");
    assertThat(known("strict").nextTryAt()).isNull();
    leaderDeliversUntil(() -> known("strict").failures() == 0);

    assertThat(strict.taken()).hasSize(1);
    assertThat(known("strict").trouble()).isNull();
  }

  /** Somebody cannot write meanwhile: that one notice is not to its taste is no reason to wait. */
  @ParameterizedTest
  @EnumSource(names = {"WEBHOOK", "ALERTMANAGER"})
  void rejectedNotificationDoesNotBlockOthers(ChannelType type) throws SQLException {
    Receiver strict = channel("strict", type);
    strict.answerNext(400);
    open("orders");
    leaderDeliversUntil(() -> known("strict").failures() == 1);

    open("catalog");
    Instant begun = time.now();
    leaderDeliversUntil(() -> !strict.taken().isEmpty());
    assertThat(time.now()).isBefore(begun.plusSeconds(4));
    assertThat(strict.taken().getFirst().toString()).contains("catalog").doesNotContain("orders");
    leaderDeliversUntil(() -> known("strict").toldAt() != null);
    assertThat(known("strict").trouble()).startsWith("The receiver returned HTTP 400");

    leaderDeliversUntil(() -> strict.taken().size() == 2);
    assertThat(strict.taken().getLast().toString()).contains("orders").doesNotContain("catalog");
  }

  /** What began together is refused together, and somebody waits for the other one. */
  @ParameterizedTest
  @EnumSource(names = {"WEBHOOK", "ALERTMANAGER"})
  void rejectedKindDoesNotBlockOtherKinds(ChannelType type) throws SQLException {
    Receiver strict = channel("strict", type);
    strict.refuse("standby-away");
    open("orders", "standby-away", "no-primary");
    leaderDeliversUntil(() -> known("strict").failures() == 1);
    assertThat(strict.taken()).isEmpty();

    Instant begun = time.now();
    leaderDeliversUntil(() -> known("strict").toldAt() != null);

    assertThat(time.now()).isBefore(begun.plusSeconds(4));
    assertThat(strict.taken()).hasSize(1);
    assertThat(strict.taken().getFirst().toString()).contains("no-primary");
    assertThat(known("strict").trouble()).startsWith("The receiver returned HTTP 400");
    assertThat(alerts.open())
        .filteredOn(alert -> alert.deliveryTo("strict").isPresent())
        .extracting(Alert::kind)
        .containsExactly("no-primary");
  }

  @Test
  void honorsRequestedRetryDelay() throws SQLException {
    Receiver busy = channel("busy", ChannelType.WEBHOOK);
    busy.answerNext(503);
    open("orders");
    leaderDeliversUntil(() -> known("busy").failures() == 1);
    assertThat(known("busy").nextTryAt()).isAfter(time.now());

    open("catalog");
    observers.getFirst().deliver();
    assertThat(busy.taken()).isEmpty();
    tryNow();
    leaderDeliversUntil(() -> known("busy").failures() == 0);

    assertThat(busy.taken()).hasSize(1);
  }

  @Test
  void retriesImmediatelyAfterChannelEdit() throws SQLException {
    Receiver strict = channel("strict", ChannelType.WEBHOOK);
    strict.answerNext(400);
    open();
    leaderDeliversUntil(() -> known("strict").failures() == 1);

    channels.save("strict", new ChannelForm(null, null, "key", null, null, null), ANN);
    Instant begun = time.now();
    leaderDeliversUntil(() -> !strict.taken().isEmpty());

    assertThat(time.now()).isBefore(begun.plusSeconds(4));
  }

  /** What the last address says to a try that began before is no fault of the new one. */
  @ParameterizedTest
  @ValueSource(ints = {200, 503})
  void discardsOldAddressResultAfterEditDuringDelivery(int answer) throws SQLException {
    Receiver wrong = channel("here", ChannelType.WEBHOOK);
    wrong.hang();
    wrong.answerNext(answer);
    open();
    leaderDeliversUntil(() -> wrong.asked() == 1);

    Receiver right = channel("here", ChannelType.WEBHOOK);
    wrong.goOn();
    Instant begun = time.now();
    leaderDeliversUntil(() -> known("here").toldAt() != null);
    assertThat(time.now()).isBefore(begun.plusSeconds(4));
    assertThat(right.taken()).hasSize(1);
    assertThat(known("here").failures()).isZero();
  }

  @Test
  void sendsNoDuplicateAfterSaveDuringDelivery() throws SQLException {
    Receiver here = channel("here", ChannelType.WEBHOOK);
    here.hang();
    open();
    leaderDeliversUntil(() -> here.asked() == 1);

    channels.save("here", new ChannelForm(null, null, "key", null, null, null), ANN);
    here.goOn();
    leaderDeliversUntil(() -> !alerts.open().getFirst().told().isEmpty() || here.asked() > 1);
    assertThat(here.asked()).isOne();
  }

  /** It would ring the next ones; more of the same would tell nobody anything. */
  @Test
  void sendsAcknowledgmentToPagerDutyOnce() throws InterruptedException, SQLException {
    Receiver pager = channel("pager", ChannelType.PAGERDUTY);
    open();
    leaderDeliversUntil(() -> !alerts.open().getFirst().told().isEmpty());
    alerts.acknowledge(alerts.open().getFirst().id(), ANN, null);
    leaderDeliversUntil(() -> alerts.open().getFirst().told().getFirst().inHand());
    finishSending();
    observers.forEach(NotificationDispatcher::deliver);
    finishSending();

    assertThat(pager.taken())
        .extracting(body -> body.path("event_action").asText())
        .containsExactly("trigger", "acknowledge");
  }

  @Test
  void reportsRejectedMailRecipients() throws IOException, SQLException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual()
          .start(() -> MailSenderTest.takeButNotFor("bob", "250 taken", server, new ArrayList<>()));
      String address = "smtp://127.0.0.1:" + server.getLocalPort();
      List<String> to = List.of("ann@example.com", "bob@example.com");
      channels.save("mail", new ChannelForm(null, address, null, null, "me@example.com", to), ANN);
      open();

      leaderDeliversUntil(() -> known("mail").toldAt() != null);
      assertThat(known("mail").trouble()).endsWith("but not for bob@example.com");
      assertThat(known("mail").failures()).isZero();
    }
  }

  @Test
  void undecryptableChannelDoesNotBlockOthers() throws SQLException {
    channel("closed", ChannelType.WEBHOOK);
    channel("open", ChannelType.WEBHOOK);
    control.execute(
        "update alert_channel set sealed_target = sealed_target || '\\x00' where name = 'closed'");

    assertThat(channels.targets(false)).containsOnlyKeys("open");
    assertThat(known("closed").failures()).as("whoever leads may read it").isZero();
    assertThat(channels.targets(true)).containsOnlyKeys("open");
    assertThat(known("closed").trouble()).startsWith("The channel address cannot be decrypted");
    assertThat(known("closed").failures()).isEqualTo(2);
  }

  @Test
  void notifiesNewRecipientOfOpenAlerts() throws SQLException {
    Receiver first = channel("here", ChannelType.WEBHOOK);
    open();
    deliverUntil(() -> first.taken().size() == 1);
    await(() -> !alerts.open().getFirst().told().isEmpty());

    Receiver second = channel("here", ChannelType.WEBHOOK);
    deliverUntil(() -> second.taken().size() == 1);

    channels.save("here", new ChannelForm(null, null, "key", null, null, null), ANN);
    assertThat(known("here").shown()).isEqualTo(second.address().replace("/alerts", ""));
    assertThat(alerts.open().getFirst().told()).hasSize(1);
  }

  @Test
  void clearsFailuresWhenNothingIsPendingOrTestSucceeds() throws SQLException {
    Receiver receiver = channel("here", ChannelType.WEBHOOK);
    String failed =
        "update alert_channel set failures = 2, trouble = 'The receiver returned HTTP 503'";

    control.execute(failed);
    observers.forEach(NotificationDispatcher::deliver);
    assertThat(known("here").failures()).isZero();
    assertThat(receiver.taken()).isEmpty();

    control.execute(failed);
    channels.test("here", ANN);
    assertThat(known("here").failures()).isZero();
    assertThat(known("here").trouble()).isNull();
  }

  @Test
  void recipientPreviewConsidersMaintenanceAndBroadcastAlerts() {
    channel("chat", ChannelType.SLACK);
    channel("pager", ChannelType.WEBHOOK);
    channels.replaceRoutes(List.of(new AlertRoute(null, List.of("pager"), false, null)), ANN);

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
  void testNotificationReportsResponse() {
    Receiver receiver = channel("here", ChannelType.SLACK);
    receiver.answerNext(404);

    assertThat(channels.test("here", ANN).taken()).isFalse();
    assertThat(channels.test("here", ANN).taken()).isTrue();
    assertThat(receiver.taken().getFirst().path("text").asText())
        .contains("Test notification sent by ann");
  }

  /** Whoever keeps alerts until they are over would keep it for ever. */
  @Test
  void testNotificationResolvesItself() {
    Receiver receiver = channel("here", ChannelType.WEBHOOK);

    assertThat(channels.test("here", ANN).taken()).isTrue();
    assertThat(receiver.taken())
        .extracting(body -> body.path("alerts").path(0).path("status").asText())
        .containsExactly("firing", "resolved");
  }

  private Receiver channel(String name, ChannelType type) {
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

  private void open() throws SQLException {
    open("orders");
  }

  private void open(String cluster) throws SQLException {
    open(cluster, "primary-lost");
  }

  /** So long ago that nobody waits for others to tell it with. */
  private void open(String cluster, String... kinds) throws SQLException {
    AlertMatch alertMatch = new AlertMatch(cluster, cluster, null, List.of(), "lost");
    alerts.change(
        AlertRules.ROWS.stream()
            .filter(kind -> List.of(kinds).contains(kind.id()))
            .<AlertChange>map(kind -> new AlertChange.Opened(kind, alertMatch))
            .toList(),
        ANN);
    control.execute("update alert set opened_at = opened_at - interval '1 min'");
  }

  private void tryNow() throws SQLException {
    control.execute("update alert_channel set next_try_at = null");
  }

  private NotificationChannel known(String name) {
    return channels.all().stream().filter(it -> it.name().equals(name)).findFirst().orElseThrow();
  }

  private void deliverUntil(BooleanSupplier done) {
    await(() -> {
      observers.forEach(NotificationDispatcher::deliver);
      return done.getAsBoolean();
    });
  }

  private void leaderDeliversUntil(BooleanSupplier done) {
    await(() -> {
      observers.getFirst().deliver();
      return done.getAsBoolean();
    });
  }

  private void await(BooleanSupplier condition) {
    Eventually.holds("what the test asks for", Duration.ofMinutes(1), condition::getAsBoolean);
  }
}
