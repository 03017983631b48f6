package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.alerting.api.Severity.CRITICAL;
import static org.failoverdashboard.alerting.api.Severity.WARNING;
import static org.failoverdashboard.alerting.domain.Fleets.SINCE;
import static org.failoverdashboard.alerting.domain.Fleets.alert;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.AlertScope;
import org.failoverdashboard.alerting.api.AlertSilence;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.alerting.domain.Notification.Occasion;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One channel over time: what it takes is remembered as the store does. */
class NotificationPlannerTest {
  private static final int HOUR = 3_600;
  private static final Alert LOST = alert("orders", "primary-lost", CRITICAL, 0);
  private static final Alert LAG = alert("orders", "lag", WARNING, 0);

  private final List<AlertRoute> routes = new ArrayList<>();
  private final List<AlertSilence> silences = new ArrayList<>();

  /** While it is in doubt whether region a is lost, nothing there is told at once. */
  private Set<String> doubtful = Set.of("a");

  private @Nullable Instant toldAt;
  private List<Alert> alerts = new ArrayList<>();
  private ChannelType type = ChannelType.SLACK;

  @Test
  void whatFailsTogetherIsToldTogetherAndOnceAndSoIsItsEnd() {
    alerts.add(LOST);
    assertThat(at(4)).isEmpty();
    alerts.add(alert("billing", "primary-lost", CRITICAL, 4));

    assertThat(at(5)).containsExactly("BEGUN orders billing");
    assertThat(at(6)).isEmpty();
    end(LOST, 60);
    assertThat(at(61)).isEmpty();
    end(alerts.getLast(), 70);
    assertThat(at(71)).containsExactly("OVER orders billing");
    assertThat(at(72)).isEmpty();
  }

  @Test
  void aLostPrimaryIsToldAtOnceAndTheNextOnesTogether() {
    doubtful = Set.of();
    alerts.add(LAG);
    assertThat(at(0)).isEmpty();
    alerts.add(LOST);
    assertThat(at(0)).containsExactly("BEGUN orders orders");
    toldAt = SINCE;
    alerts.add(alert("billing", "primary-lost", CRITICAL, 1));
    alerts.add(alert("mail", "primary-lost", CRITICAL, 3));

    assertThat(told(1, 4)).isEmpty();
    assertThat(at(5)).containsExactly("BEGUN billing mail");
  }

  @Test
  void whatNobodyLooksAfterIsToldToTheNext() {
    routes.add(new AlertRoute(null, List.of("elsewhere"), false, null, 15, List.of("here")));
    alerts.add(LOST);
    alerts.add(LAG);
    alerts.add(alert("billing", "lag", WARNING, 0));
    acknowledge(LAG);
    end(alerts.getLast(), 600);
    alerts.add(alert("mail", "primary-lost", CRITICAL, 2));
    alerts.add(alert("shop", "primary-lost", CRITICAL, 4));

    assertThat(told(0, 899)).isEmpty();
    assertThat(told(900, 910)).containsExactly("BEGUN orders mail shop");
    List.copyOf(alerts).stream().filter(Alert::isOpen).forEach(alert -> end(alert, 1_000));
    assertThat(at(1_001)).containsExactly("OVER orders mail shop");
  }

  @Test
  void whatIsOverAtOnceIsNoNews() {
    alerts.add(LOST);
    end(LOST, 3);

    assertThat(at(10)).isEmpty();
  }

  /** The channel was away meanwhile. */
  @Test
  void whatWasMissedIsToldLater() {
    alerts.add(LOST);
    end(LOST, 600);

    assertThat(at(HOUR)).containsExactly("OVER orders");
    assertThat(at(HOUR + 1)).isEmpty();
  }

  @Test
  void aRegionWithTwelveClustersIsOneMessage() {
    IntStream.range(0, 12)
        .mapToObj(i -> alert("cluster-" + i, "primary-lost", CRITICAL, 0))
        .forEach(alerts::add);
    Alert region = alert("region a", AlertRules.REGION_LOST, CRITICAL, 2);
    alerts.add(region);
    IntStream.range(0, 12)
        .mapToObj(i -> alert("cluster-" + i, "no-standby", CRITICAL, 62))
        .forEach(alerts::add);
    IntStream.range(0, 12)
        .mapToObj(i -> alert("cluster-" + i, "not-ready", WARNING, 280))
        .forEach(alerts::add);

    assertThat(told(0, 290)).containsExactly("BEGUN region a");
    List.copyOf(alerts).stream()
        .filter(alert -> !alert.subject().equals("cluster-7"))
        .forEach(alert -> end(alert, 291));

    assertThat(told(291, 400)).containsExactly("OVER region a");
    // What stays critical comes through.
    assertThat(told(401, 900)).containsExactly("BEGUN cluster-7 cluster-7 cluster-7");
  }

  /** It has no cluster, and so none of the tags by which a team gets its alerts. */
  @Test
  void aLostRegionExplainsNothingToWhoeverDoesNotHearOfIt() {
    routes.add(
        new AlertRoute(
            new AlertScope(List.of(), List.of(), List.of("team:shop"), List.of(), List.of()),
            List.of("here"),
            false,
            null));
    routes.add(new AlertRoute(null, List.of("elsewhere"), false, null));
    alerts.add(LOST);
    alerts.add(lostRegion());

    assertThat(at(5)).containsExactly("BEGUN orders");
  }

  @Test
  void aLostRegionThatWasOverAtOnceExplainsNothing() {
    alerts.add(lostRegion());
    alerts.add(LOST);
    end(alerts.getFirst(), 3);

    assertThat(at(5)).containsExactly("BEGUN orders");
  }

  private static Alert lostRegion() {
    return new Alert(
        new UUID(3, 3),
        "region a",
        AlertRules.REGION_LOST,
        CRITICAL,
        "The region a is lost",
        null,
        "a",
        List.of(),
        SINCE,
        null,
        null,
        List.of());
  }

  @Test
  void whoeverLooksAfterItIsNotReminded() {
    routes.add(new AlertRoute(null, List.of("here"), false, 10));
    alerts.add(LOST);

    assertThat(told(0, 1_300))
        .containsExactly("BEGUN orders", "STILL_OPEN orders", "STILL_OPEN orders");
    acknowledge(LOST);
    assertThat(told(1_301, HOUR)).isEmpty();
    end(LOST, HOUR);
    assertThat(at(HOUR + 1)).containsExactly("OVER orders");
  }

  @Test
  void aPagerIsQuietOnceAllOfANoticeIsInHand() {
    type = ChannelType.PAGERDUTY;
    alerts.add(LOST);
    alerts.add(alert("billing", "primary-lost", CRITICAL, 0));
    assertThat(at(5)).hasSize(1);
    acknowledge(LOST);
    assertThat(at(6)).isEmpty();
    acknowledge(alerts.getLast());

    assertThat(told(7, 20)).containsExactly("IN_HAND billing orders");
    end(LOST, 21);
    end(alerts.getLast(), 21);
    assertThat(at(21)).containsExactly("OVER billing orders");
  }

  @Test
  void aReminderNamesNothingThatSomebodyHasInHand() {
    alerts.add(LOST);
    alerts.add(alert("billing", "primary-lost", CRITICAL, 0));
    assertThat(at(5)).containsExactly("BEGUN billing orders");
    acknowledge(LOST);

    assertThat(at(5 * HOUR)).containsExactly("STILL_OPEN billing");
  }

  @Test
  void aSilenceEnds() {
    silences.add(
        new AlertSilence(
            new UUID(0, 0),
            new AlertScope(List.of("orders"), List.of(), List.of(), List.of(), List.of()),
            SINCE,
            SINCE.plusSeconds(100),
            "ann",
            "a new disk"));
    alerts.add(LOST);
    alerts.add(alert("billing", "lag", WARNING, 0));

    assertThat(told(0, 99)).containsExactly("BEGUN billing");
    assertThat(at(100)).containsExactly("BEGUN orders");
  }

  @Test
  void whoeverSilencesOneObserverHearsOfTheOthers() {
    AlertScope one =
        new AlertScope(
            List.of(),
            List.of(),
            List.of(),
            List.of("observer-lost"),
            List.of(),
            List.of("observer one"));
    silences.add(
        new AlertSilence(new UUID(0, 0), one, SINCE, SINCE.plusSeconds(HOUR), "ann", "it moves"));
    alerts.add(alert("observer one", "observer-lost", WARNING, 0));
    alerts.add(alert("observer two", "observer-lost", WARNING, 0));

    assertThat(at(5)).containsExactly("BEGUN observer two");
  }

  @Test
  void maintenanceKeepsBackWhatIsNotCriticalAndTellsNothingOfItsEndLater() {
    AlertSilence work =
        NotificationPlanner.silences(List.of(), List.of(maintained("orders", SINCE))).getFirst();
    silences.add(work);
    alerts.add(LAG);
    alerts.add(LOST);
    alerts.add(alert("orders", "slow", WARNING, 0));

    assertThat(at(10)).containsExactly("BEGUN orders");
    end(LAG, 11);
    silences.set(0, work.until(SINCE.plusSeconds(12)));
    assertThat(due(13))
        .flatExtracting(Notification::alerts)
        .extracting(Alert::kind)
        .containsExactly("slow");
  }

  @Test
  void maintenanceThatNobodyEndsKeepsNothingBackForEver() {
    silences.addAll(
        NotificationPlanner.silences(
            List.of(), List.of(maintained("orders", SINCE), maintained("billing", null))));
    alerts.add(LAG);
    alerts.add(alert("billing", "lag", WARNING, 0));

    assertThat(at(24 * HOUR - 1)).isEmpty();
    assertThat(at(24 * HOUR)).containsExactly("BEGUN orders");
  }

  /**
   * With a node on which somebody works since then; null where that was declared without a word.
   */
  private static Cluster maintained(String name, @Nullable Instant since) {
    HostPort address = new HostPort("db.example.com", 5432);
    Node node =
        new Node(
            new NodeId(new UUID(0, 1)),
            name + "-1",
            "a",
            address,
            address,
            Promotion.ALLOWED,
            0,
            true,
            since == null ? null : new Suspension(Actor.person("ann"), since, "a new disk"));
    return new Cluster(
        new ClusterId(new UUID(0, 2)), name, Policy.DEFAULT, List.of(node), 1, null, false, 1);
  }

  @ParameterizedTest
  @CsvSource({
    "orders, , , , , 1",
    "billing, , , , , 0",
    ", a, , , , 1",
    ", b, , , , 0",
    ", , team:shop, , , 1",
    ", , team:mail, , , 0",
    ", , , lag, , 0",
    ", , , primary-lost, CRITICAL, 1"
  })
  void theFirstRouteThatFitsCounts(
      String cluster, String region, String tag, String kind, String severity, int told) {
    AlertScope scope =
        new AlertScope(list(cluster), list(region), list(tag), list(kind), list(severity));
    routes.add(new AlertRoute(scope, List.of("here"), false, null));
    routes.add(new AlertRoute(null, List.of("elsewhere"), false, null));
    alerts.add(LOST);

    assertThat(at(5)).hasSize(told);
  }

  @Test
  void aRouteMaySayGoOnAndWhatFitsNoneGoesToAll() {
    alerts.add(LOST);
    routes.add(new AlertRoute(null, List.of("elsewhere"), true, null));
    routes.add(new AlertRoute(null, List.of("here"), false, null));
    assertThat(at(5)).hasSize(1);

    alerts = new ArrayList<>(List.of(LAG));
    routes.clear();
    routes.add(
        new AlertRoute(
            new AlertScope(List.of("x"), List.of(), List.of(), List.of(), List.of()),
            List.of("elsewhere"),
            false,
            null));
    assertThat(at(5)).hasSize(1);
  }

  @Test
  void aRouteToAChannelThatIsGoneDoesNotCount() {
    alerts.add(LOST);
    routes.add(new AlertRoute(null, List.of("gone"), false, null));
    assertThat(at(5)).hasSize(1);

    alerts = new ArrayList<>(List.of(LAG));
    routes.add(0, new AlertRoute(null, List.of(), false, null));
    assertThat(at(5)).isEmpty();
  }

  /** The answer to the first try may have been lost, and that one taken. */
  @Test
  void whatIsTriedAgainIsTheSameNotice() {
    alerts.add(LOST);
    UUID first = due(5).getFirst().id();
    alerts.add(alert("billing", "primary-lost", CRITICAL, 6));

    assertThat(due(20)).extracting(Notification::id).containsExactly(first);
    end(LOST, 30);
    end(alerts.getLast(), 30);
    assertThat(due(31)).extracting(Notification::id).containsExactly(first);
  }

  @Test
  void whatIsRefusedGoesApartUnlessItWasHeardTogether() {
    alerts.add(LOST);
    alerts.add(LAG);
    Notification begun = due(5).getFirst();

    assertThat(NotificationPlanner.split(here(), begun))
        .extracting(Notification::alerts)
        .containsExactly(List.of(LOST), List.of(LAG));
    assertThat(NotificationPlanner.split(here(), begun))
        .extracting(Notification::id)
        .doesNotHaveDuplicates();

    at(5);
    end(LOST, 60);
    end(LAG, 60);
    Notification over = due(61).getFirst();
    assertThat(NotificationPlanner.split(here(), over)).containsExactly(over);
  }

  @Test
  void anAlertmanagerHearsItAgainEachMinuteAndForAWhileThatItIsOver() {
    type = ChannelType.ALERTMANAGER;
    alerts.add(LOST);

    assertThat(told(0, 119)).hasSize(2);
    end(LOST, 130);
    assertThat(told(130, 130)).hasSize(1);
    assertThat(told(131, HOUR)).hasSize(5);
  }

  private static List<String> list(String one) {
    return Stream.ofNullable(one).toList();
  }

  private List<String> told(int from, int to) {
    return IntStream.rangeClosed(from, to).boxed().flatMap(second -> at(second).stream()).toList();
  }

  /** What the channel is told then, and takes. */
  private List<String> at(int second) {
    Instant now = SINCE.plusSeconds(second);
    List<Notification> due = due(second);
    due.forEach(
        notification -> notification.alerts().forEach(alert -> take(notification, alert, now)));
    return due.stream()
        .map(notification ->
            notification.alerts().stream()
                .map(Alert::subject)
                .collect(Collectors.joining(" ", notification.occasion() + " ", "")))
        .toList();
  }

  private List<Notification> due(int second) {
    Instant now = SINCE.plusSeconds(second);
    return new NotificationPlanner(
            alerts.stream().filter(it -> !it.openedAt().isAfter(now)).toList(),
            AlertRouter.among(Set.of("here", "elsewhere"), routes),
            silences,
            doubtful,
            now)
        .due(here());
  }

  private NotificationChannel here() {
    return new NotificationChannel(
        new UUID(0, 0), "here", type, "", SINCE.minusSeconds(9), toldAt, 0, null, null);
  }

  private void take(Notification notification, Alert alert, Instant now) {
    Instant end = alert.resolvedAt();
    boolean over =
        end != null
            && (notification.occasion() != Occasion.STILL_OPEN
                || !end.plusSeconds(300).isAfter(now));
    Instant first = alert.deliveryTo("here").map(Alert.DeliveryRecord::firstAt).orElse(now);
    boolean inHand = notification.occasion() == Occasion.IN_HAND;
    replace(
        alert,
        alert.withDeliveries(
            List.of(
                new Alert.DeliveryRecord("here", notification.id(), first, now, inHand, over))));
  }

  private void end(Alert alert, int second) {
    Alert known = known(alert);
    replace(known, changed(known, known.acknowledged(), SINCE.plusSeconds(second)));
  }

  private void acknowledge(Alert alert) {
    Alert known = known(alert);
    replace(known, changed(known, new Alert.Acknowledged("ann", SINCE, "mine"), null));
  }

  private static Alert changed(
      Alert alert, Alert.@Nullable Acknowledged by, @Nullable Instant end) {
    return new Alert(
        alert.id(),
        alert.subject(),
        alert.kind(),
        alert.severity(),
        alert.summary(),
        alert.cluster(),
        alert.region(),
        alert.tags(),
        alert.openedAt(),
        by,
        end,
        alert.told());
  }

  private Alert known(Alert alert) {
    return alerts.stream().filter(it -> it.id().equals(alert.id())).findFirst().orElseThrow();
  }

  private void replace(Alert before, Alert after) {
    alerts = new ArrayList<>(alerts);
    alerts.replaceAll(alert -> alert.id().equals(before.id()) ? after : alert);
  }
}
