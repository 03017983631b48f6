package org.failoverdashboard.alerting.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Alert.DeliveryRecord;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.domain.Fleets;
import org.failoverdashboard.alerting.domain.NotificationFormatter;
import org.failoverdashboard.common.network.OutboundHttp;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.sharing.PeerView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ControlDatabaseOutageNotifierTest {
  private static final String AWAY = "The control database does not answer.";

  private final Receiver receiver = new Receiver();
  private final List<Thread> begun = new ArrayList<>();
  private final ManualTime time = new ManualTime();
  private final List<Alert> lasting = new ArrayList<>();
  private final List<PeerView> heard = new ArrayList<>();
  private ChannelType type = ChannelType.WEBHOOK;
  private final ControlDatabaseOutageNotifier notice =
      new ControlDatabaseOutageNotifier(
          _ -> Map.of("here", new ChannelTarget(type, receiver.address(), "", "", "", List.of())),
          () -> lasting,
          () -> List.of(leading("two")),
          () -> heard,
          new NotificationSender(
              new NotificationFormatter(""),
              new JsonMapper(),
              TrustedCertificates.sslContext(Optional.empty(), ""),
              OutboundHttp.DEFAULT,
              time),
          work -> {
            Thread thread = Thread.ofVirtual().unstarted(work);
            begun.add(thread);
            return thread;
          },
          () -> new UUID(0, time.now().getEpochSecond()),
          time);

  @AfterEach
  void close() {
    receiver.close();
  }

  @Test
  void whoeverLedSaysSoOnceAndThatItIsBack() throws InterruptedException {
    notice.onAvailable(true);

    assertThat(awayFor(59)).isEmpty();
    assertThat(awayFor(300)).containsExactly("firing");
    notice.onAvailable(false);
    assertThat(taken()).containsExactly("firing", "resolved");
    assertThat(receiver.taken().getLast().path("alerts").path(0).path("endsAt").asText())
        .isEqualTo(time.now().toString());
    notice.onAvailable(false);
    assertThat(taken()).hasSize(2);
  }

  /** It takes for over what it does not hear of for four minutes. */
  @Test
  void anAlertmanagerHearsOfAllThatLastsUntilItIsOver() throws InterruptedException {
    type = ChannelType.ALERTMANAGER;
    Alert unknown = Fleets.alert("mail", "lag", Severity.WARNING, 0);
    DeliveryRecord deliveryRecord =
        new DeliveryRecord("here", new UUID(0, 1), Fleets.SINCE, Fleets.SINCE, false, false);
    lasting.add(unknown);
    lasting.add(
        Fleets.alert("orders", "lag", Severity.WARNING, 0).withDeliveries(List.of(deliveryRecord)));
    notice.onAvailable(true);

    assertThat(awayFor(301)).hasSize(5);
    String later = time.now().plusSeconds(240).toString();
    assertThat(ends()).containsExactly("fleet " + later, "orders " + later);
    notice.onAvailable(false);
    assertThat(taken()).hasSize(6);
    assertThat(ends()).containsExactly("fleet " + time.now());
  }

  /** As it heard them last. */
  private List<String> ends() {
    return receiver
        .taken()
        .getLast()
        .valueStream()
        .map(alert ->
            alert.path("labels").path("subject").asText() + " " + alert.path("endsAt").asText())
        .toList();
  }

  @Test
  void whoeverDidNotTakeItIsToldAgain() throws InterruptedException {
    receiver.answerNext(503);
    notice.onAvailable(true);

    assertThat(awayFor(100)).isEmpty();
    assertThat(awayFor(60)).containsExactly("firing");
  }

  @Test
  void theEndIsToldUntilItIsTaken() throws InterruptedException {
    notice.onAvailable(true);
    assertThat(awayFor(100)).containsExactly("firing");
    receiver.answerNext(503);

    notice.onAvailable(false);
    assertThat(taken()).containsExactly("firing");
    time.pass(Duration.ofMinutes(1));
    notice.onAvailable(false);
    assertThat(taken()).containsExactly("firing", "resolved");
  }

  @Test
  void theOthersLeaveItToWhoeverLedUnlessThatOneIsLostToo() throws InterruptedException {
    notice.onAvailable(true);
    time.pass(Duration.ofMinutes(1));
    notice.onAvailable(false);
    heard.add(sight("one"));
    heard.add(sight("two"));

    assertThat(awayFor(300)).isEmpty();
    heard.removeLast();
    assertThat(awayFor(1)).containsExactly("firing");
    notice.onAvailable(false);
    assertThat(taken()).containsExactly("firing", "resolved");
  }

  @Test
  void whoeverNeverLedTellsLaterWithoutRedis() throws InterruptedException {
    notice.onAvailable(false);

    assertThat(awayFor(180)).isEmpty();
    assertThat(awayFor(120)).containsExactly("firing");
  }

  private static RunningInstance leading(String name) {
    return new RunningInstance(
        name, new UUID(0, 2), false, Fleets.SINCE, Duration.ZERO, true, null, false, null);
  }

  private static PeerView sight(String observer) {
    return new PeerView(
        observer,
        new ClusterId(new UUID(0, 3)),
        "orders",
        1,
        Diagnosis.Kind.HEALTHY,
        "",
        List.of(),
        Duration.ZERO);
  }

  private List<String> awayFor(int seconds) throws InterruptedException {
    for (int i = 0; i < seconds; i++) {
      time.pass(Duration.ofSeconds(1));
      notice.onUnavailable(AWAY);
      taken();
    }
    return taken();
  }

  private List<String> taken() throws InterruptedException {
    for (Thread thread : begun) {
      thread.join();
    }
    return receiver.taken().stream().map((JsonNode body) -> body.path("status").asText()).toList();
  }
}
