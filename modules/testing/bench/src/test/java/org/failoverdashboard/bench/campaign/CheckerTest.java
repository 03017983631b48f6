package org.failoverdashboard.bench.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.EditPlan.Moment;
import org.failoverdashboard.bench.campaign.Evidence.Edit;
import org.failoverdashboard.bench.campaign.Evidence.Fault;
import org.failoverdashboard.bench.campaign.Evidence.Incident;
import org.failoverdashboard.bench.campaign.Evidence.Notification;
import org.failoverdashboard.bench.campaign.Evidence.Outcome;
import org.failoverdashboard.bench.campaign.Evidence.Prediction;
import org.failoverdashboard.bench.campaign.Evidence.Promotion;
import org.failoverdashboard.bench.campaign.Evidence.Read;
import org.failoverdashboard.bench.campaign.Evidence.Request;
import org.failoverdashboard.bench.campaign.Evidence.Route;
import org.failoverdashboard.bench.campaign.Evidence.Status;
import org.failoverdashboard.bench.campaign.Evidence.Write;
import org.failoverdashboard.bench.campaign.Shape.Durability;
import org.failoverdashboard.bench.campaign.Violation.Claim;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each test falsifies one claim about a round in which b replaces a. The outage lasts from second
 * 10 to second 15.
 */
final class CheckerTest {
  private static final Fault POWER_LOSS =
      new Fault(FaultKind.POWER_LOSS, List.of("a"), 10_000, 150_000);

  private final List<Fault> faults = new ArrayList<>(List.of(POWER_LOSS));
  private final List<Edit> edits = new ArrayList<>();
  private final List<Write> writes = new ArrayList<>();
  private final List<Write> missing = new ArrayList<>();
  private final List<Read> reads = new ArrayList<>();
  private final List<Status> statuses = new ArrayList<>();
  private final List<Notification> notifications = new ArrayList<>();
  private final List<Prediction> predictions = new ArrayList<>();
  private final List<Request> requests = new ArrayList<>();
  private Durability durability = Durability.REGION;
  private Incident incident = incident(true, 5_000);
  private String unhealed = "";
  private int copies;
  private long roundEnd = 200_000;

  CheckerTest() {
    LongStream.rangeClosed(0, 10)
        .forEach(second -> writes.add(commit(second, Route.NEW_CONNECTION, "a", 1)));
    LongStream.rangeClosed(15, 200)
        .forEach(second -> writes.add(commit(second, Route.NEW_CONNECTION, "b", 2)));
  }

  @Test
  void acceptsACorrectFailover() {
    statuses.add(new Status(12_000, "member1", "HEALTHY", ""));
    notifications.add(alert("resolved", "primary-lost", 16_000));
    predictions.add(new Prediction(POWER_LOSS, "automatic", true));
    assertThat(violations()).isEmpty();
  }

  @Test
  void lostRowNeedsAsynchronousReplicationAndAReportedLoss() {
    missing.add(writes.get(10));
    incident = incident(false, 5_000);
    assertThat(violations()).containsExactly(Claim.NO_DATA_LOST);
    durability = Durability.ASYNC;
    assertThat(violations()).isEmpty();
    incident = incident(true, 5_000);
    assertThat(violations()).containsExactly(Claim.NO_DATA_LOST, Claim.LOSS_REPORTED);
  }

  @ParameterizedTest
  @CsvSource({"NODE, false, true", "NODE, true, false", "DOMAIN, true, true"})
  void approvalAcceptsAReportedLossUnlessCommitsWaitForTheOtherSite(
      Durability goal, boolean approved, boolean violated) {
    durability = goal;
    missing.add(writes.get(10));
    incident = incident(false, 5_000);
    if (approved) {
      requests.add(new Request("b", true, 13_000, 15_000, ""));
    }
    assertThat(violations().contains(Claim.NO_DATA_LOST)).isEqualTo(violated);
  }

  @Test
  void rowWhoseWaitWasCanceledMayBeLostButMustBeReported() {
    loseTimeoutWrite(20_000, 22_000);
    assertThat(violations()).containsExactly(Claim.LOSS_REPORTED);
    incident = new Incident("FAILOVER", 10_000, "a", "b", false, false, 5_000);
    assertThat(violations()).containsExactly(Claim.LOSS_REPORTED);
    incident = incident(false, 5_000);
    assertThat(violations()).isEmpty();
  }

  @Test
  void rowThatWasAcknowledgedBeforeItsTimeoutMustSurvive() {
    loseTimeoutWrite(20_000, 20_100);
    incident = incident(false, 5_000);
    assertThat(violations()).containsExactly(Claim.NO_DATA_LOST, Claim.ONE_WRITER);
  }

  @ParameterizedTest
  @CsvSource({
    "ISOLATION, no data lost, true",
    "ISOLATION, data loss not yet ruled out, false",
    "CRASH, no data lost, false"
  })
  void notificationMayDenyALossOnlyBeforeAStoppedPrimaryRestarts(
      FaultKind kind, String statement, boolean violated) {
    faults.set(0, new Fault(kind, List.of("a"), 10_000, 18_000));
    loseTimeoutWrite(20_000, 22_000);
    incident = incident(false, 5_000);
    String summary = "b replaced a as primary: 5 s without writes, " + statement;
    notifications.add(new Notification(16_000, "firing", "failover", false, "s1", summary, 0, 0));
    assertThat(violations().contains(Claim.LOSS_REPORTED)).isEqualTo(violated);
  }

  @Test
  void canceledWaitDoesNotEndAnOutage() {
    extendOutage(50_000);
    writes.add(new Write(999, Route.TIMEOUT_DIRECT, 20_000, 22_000, "a", 1));
    notifications.add(alert("resolved", "primary-lost", 30_000));
    assertThat(violations()).containsExactly(Claim.RESOLVED);
  }

  private void loseTimeoutWrite(long start, long end) {
    Write write = new Write(999, Route.TIMEOUT_DIRECT, start, end, "a", 1);
    writes.add(write);
    missing.add(write);
  }

  @ParameterizedTest
  @CsvSource({
    "REGION, DIRECT, 151, true",
    "ASYNC, DIRECT, 151, false",
    "ASYNC, DIRECT, 180, true",
    "ASYNC, OPEN_SESSION, 151, true"
  })
  void onlyAnAsynchronousPrimaryMayAcceptDirectWritesUntilItIsFenced(
      Durability goal, Route route, long second, boolean violated) {
    durability = goal;
    writes.add(commit(second, route, "a", 1));
    assertThat(violations().contains(Claim.ONE_WRITER)).isEqualTo(violated);
  }

  @Test
  void successorOnTheOldTimelineNeedsACopyAndMustBeTheOnlyWriter() {
    writes.replaceAll(it -> new Write(it.id(), it.route(), it.start(), it.end(), it.node(), 1));
    copies = 1;
    assertThat(violations()).isEmpty();
    writes.add(commit(151, Route.DIRECT, "a", 1));
    assertThat(violations()).containsExactly(Claim.ONE_WRITER);
  }

  @Test
  void findsHealthyStatusDuringAnOutage() {
    extendOutage(50_000);
    statuses.add(new Status(30_000, "member1", "HEALTHY", ""));
    assertThat(violations()).containsExactly(Claim.HEALTHY);
  }

  @Test
  void findsStaleRead() {
    reads.add(new Read(60_000, "c", 10));
    assertThat(violations()).containsExactly(Claim.READ_POOL);
  }

  @Test
  void findsProtectedGroupWithAFullDisk() {
    faults.add(new Fault(FaultKind.FULL_DISK, List.of("member2"), 50_000, 90_000));
    statuses.add(new Status(80_000, "member1", "PROTECTED", ""));
    assertThat(violations()).containsExactly(Claim.PROTECTED);
  }

  @Test
  void predictionCoversOnlyASingleFault() {
    predictions.add(new Prediction(POWER_LOSS, "automatic", false));
    assertThat(violations()).containsExactly(Claim.PREDICTION);
    faults.add(new Fault(FaultKind.CRASH, List.of("member1"), 11_000, 12_000));
    assertThat(violations()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"2000", "11000"})
  void findsWrongOutage(long reportedMillis) {
    incident = incident(true, reportedMillis);
    assertThat(violations()).containsExactly(Claim.OUTAGE);
  }

  @Test
  void findsSessionThatStillWaits() {
    writes.add(new Write(999, Route.OPEN_SESSION, 10_500, Evidence.OPEN, "", 0));
    assertThat(violations()).containsExactly(Claim.OPEN_SESSIONS);
  }

  @ParameterizedTest
  @CsvSource({"primary-lost, 30000", "failover, 100000"})
  void findsAlertThatIsResolvedDuringItsFault(String kind, long ended) {
    extendOutage(50_000);
    notifications.add(alert("closed", kind, ended));
    assertThat(violations()).isEmpty();
    notifications.add(alert("resolved", kind, ended));
    assertThat(violations()).containsExactly(Claim.RESOLVED);
  }

  @ParameterizedTest
  @CsvSource({"20000, false", "30000, true", "50000, false"})
  void findsNotificationThatSaysWritesWorkDuringAnOutage(long at, boolean violated) {
    extendOutage(50_000);
    notifications.add(new Notification(at, "firing", "lag", false, "s1", "Writes work.", at, 0));
    assertThat(violations().contains(Claim.WRITES_WORK)).isEqualTo(violated);
  }

  @Test
  void lastingOutageNeedsAnOpenCriticalAlert() {
    extendOutage(100_000);
    assertThat(violations()).containsExactly(Claim.NOTIFICATION);
    notifications.add(alert("firing", "primary-lost", 14_000));
    assertThat(violations()).isEmpty();
    notifications.add(alert("closed", "primary-lost", 20_000));
    assertThat(violations()).containsExactly(Claim.NOTIFICATION);
  }

  @Test
  void findsNeedlessActionsAndAClusterThatDoesNotHeal() {
    faults.clear();
    copies = 1;
    unhealed = "a receives no new rows";
    assertThat(violations())
        .containsExactly(Claim.NO_NEEDLESS_FAILOVER, Claim.NO_NEEDLESS_COPY, Claim.HEALS);
  }

  @ParameterizedTest
  @CsvSource({
    "AFTER, 200, 161, 180, true",
    "AFTER, 200, 161, 166, false",
    "AFTER, 200, 170, 190, false",
    "AFTER, 409, 161, 180, false",
    "DURING, 200, 161, 180, false"
  })
  void acceptedEditMustNotStopAHealthyCluster(
      Moment moment, int status, long lastCommit, long nextCommit, boolean violated) {
    edits.add(edit(EditKind.PAUSE, moment, 160_000, status, "why", 195_000));
    writes.removeIf(write -> write.id() > lastCommit && write.id() < nextCommit);
    assertThat(violations().contains(Claim.EDIT_KEEPS_COMMITS)).isEqualTo(violated);
  }

  @Test
  void outageOfAFaultIsNotBlamedOnAnEarlierEdit() {
    extendOutage(50_000);
    edits.add(edit(EditKind.DELETE_NODE, Moment.BEFORE, 6_000, 204, "", 55_000));
    assertThat(violations()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "DELETE_NODE, 340000, true",
    "DELETE_NODE, 200000, false",
    "DELETE_CLUSTER, 340000, true",
    "PAUSE, 340000, false"
  })
  void commitsMustResumeWithoutAnUndoUnlessRecoveryIsSuspended(
      EditKind kind, long undone, boolean violated) {
    roundEnd = 350_000;
    extendOutage(roundEnd);
    edits.add(edit(kind, Moment.DURING, 12_000, 204, "", undone));
    assertThat(violations().contains(Claim.EDIT_KEEPS_COMMITS)).isEqualTo(violated);
  }

  @ParameterizedTest
  @CsvSource({
    "409, why, false, false",
    "409, '', false, true",
    "500, why, true, true",
    "503, why, false, true",
    "503, why, true, false",
    "503, '', true, true",
    "0, '', false, true",
    "0, '', true, false"
  })
  void refusalNeedsAnExplanationAndAServerErrorNeedsAFailedMember(
      int status, String explanation, boolean memberFails, boolean violated) {
    edits.add(edit(EditKind.MOVE_NODE, Moment.DURING, 12_000, status, explanation, 20_000));
    if (memberFails) {
      faults.add(new Fault(FaultKind.CRASH, List.of("member1"), 11_000, 13_000));
    }
    assertThat(violations().contains(Claim.EDIT_RESPONSE)).isEqualTo(violated);
  }

  @Test
  void findsImportThatEndsAPause() {
    edits.add(
        new Edit(
            EditKind.IMPORT_STALE_EXPORT,
            Moment.BEFORE,
            "s1",
            0,
            0,
            200,
            "",
            List.of("paused"),
            9_000));
    assertThat(violations()).containsExactly(Claim.EDIT_KEEPS_SAFEGUARDS);
  }

  @ParameterizedTest
  @CsvSource({
    "PAUSE, 11000, 200, false",
    "PAUSE, 11000, 409, true",
    "PAUSE, 4000, 200, true",
    "USE_HOST_NAME, 11000, 200, true"
  })
  void onlyALaterLossOfProtectionCancelsAPrediction(
      EditKind kind, long at, int status, boolean violated) {
    predictions.add(new Prediction(POWER_LOSS, "automatic", false));
    edits.add(edit(kind, Moment.DURING, at, status, "why", 20_000));
    assertThat(violations().contains(Claim.PREDICTION)).isEqualTo(violated);
  }

  @ParameterizedTest
  @CsvSource({
    "ASYNC, PAUSE, 175000, false",
    "ASYNC, PAUSE, 155000, true",
    "ASYNC, MOVE_NODE, 175000, true",
    "REGION, PAUSE, 175000, true"
  })
  void editMayDelayOnlyTheFencingOfAnAsynchronousPrimary(
      Durability goal, EditKind kind, long undone, boolean violated) {
    durability = goal;
    writes.add(commit(180, Route.DIRECT, "a", 1));
    edits.add(edit(kind, Moment.DURING, 140_000, 200, "", undone));
    assertThat(violations().contains(Claim.ONE_WRITER)).isEqualTo(violated);
  }

  @ParameterizedTest
  @CsvSource({"MAINTENANCE, false", "DELETE_CLUSTER, false", "PAUSE, true"})
  void outageNeedsNoAlertDuringMaintenanceOrAfterADeletion(EditKind kind, boolean violated) {
    extendOutage(100_000);
    edits.add(edit(kind, Moment.DURING, 11_000, 200, "", 90_000));
    assertThat(violations().contains(Claim.NOTIFICATION)).isEqualTo(violated);
  }

  @ParameterizedTest
  @CsvSource({"DELETE_CLUSTER, false", "DELETE_NODE, true"})
  void reportedOutageMayOmitTheTimeInWhichTheClusterWasDeleted(EditKind kind, boolean violated) {
    incident = incident(true, 2_000);
    edits.add(edit(kind, Moment.DURING, 12_000, 204, "", 14_000));
    assertThat(violations().contains(Claim.OUTAGE)).isEqualTo(violated);
  }

  @Test
  void campaignUsesNoDecisionCode() throws IOException {
    try (Stream<Path> sources =
        Files.list(Path.of("src/main/java/org/failoverdashboard/bench/campaign"))) {
      for (Path source : sources.toList()) {
        assertThat(Files.readString(source))
            .doesNotContainPattern(
                "org\\.failoverdashboard\\.(?!bench|launcher|lab|common\\.postgres\\.Sql)");
      }
    }
  }

  private void extendOutage(long end) {
    writes.removeIf(write -> write.node().equals("b") && write.end() < end);
    incident = incident(true, end - 10_000);
  }

  private List<Claim> violations() {
    Shape shape = new Shape(1, 18, List.of(1, 2, 3), durability, Set.of(), Shape.Manual.NONE);
    return Checker.check(
            new Evidence(
                shape,
                0,
                roundEnd,
                faults,
                edits,
                writes,
                reads,
                statuses,
                List.of(incident),
                notifications,
                predictions,
                requests,
                new Outcome(unhealed, missing, List.of(new Promotion(14_000, "b")), copies, 0)))
        .stream()
        .map(Violation::claim)
        .toList();
  }

  private static Write commit(long second, Route route, String node, int timeline) {
    return new Write(second, route, second * 1_000, second * 1_000, node, timeline);
  }

  private static Edit edit(
      EditKind kind, Moment moment, long at, int status, String explanation, long undone) {
    return new Edit(kind, moment, "b", at, at, status, explanation, List.of(), undone);
  }

  private static Incident incident(boolean lossless, long outageMillis) {
    return new Incident("FAILOVER", 10_000, "a", "b", lossless, !lossless, outageMillis);
  }

  private static Notification alert(String state, String kind, long at) {
    return new Notification(at, state, kind, true, "s1", "b replaced a", 14_000, at);
  }
}
