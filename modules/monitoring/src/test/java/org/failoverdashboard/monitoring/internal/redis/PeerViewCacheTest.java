package org.failoverdashboard.monitoring.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.primary;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.sharing.PeerView;
import org.junit.jupiter.api.Test;

class PeerViewCacheTest {
  private final ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us");
  private final ManualTime time = new ManualTime();
  private final List<PeerView> notifications = new ArrayList<>();
  private final PeerViewCache cache = new PeerViewCache("one", notifications::add, time);

  @Test
  void storesViewOfAnotherInstance() {
    observationScenario.at(100).fails("us", FailureKind.REFUSED);

    cache.onMessage(messageFrom("two"));

    PeerView peerView = cache.all().getFirst();
    assertThat(peerView.instance()).isEqualTo("two");
    assertThat(peerView.name()).isEqualTo("orders");
    assertThat(peerView.diagnosis()).isEqualTo(observationScenario.diagnosis().kind());
    assertThat(peerView.unusable()).hasSize(1);
    assertThat(peerView.unusable().getFirst().kind()).isEqualTo(FailureKind.REFUSED);
  }

  @Test
  void notifiesListenersOnlyWhenPeerViewChanges() {
    cache.onMessage(messageFrom("two"));
    cache.onMessage(messageFrom("two"));
    observationScenario.at(100).fails("us", FailureKind.REFUSED);
    cache.onMessage(messageFrom("two"));
    cache.onMessage(messageFrom("two"));

    assertThat(notifications).hasSize(2);
  }

  @Test
  void ignoresOwnAndMalformedMessages() {
    cache.onMessage(messageFrom("one"));
    cache.onMessage("{\"observer\":\"two\"}");
    cache.onMessage("no JSON");

    assertThat(cache.all()).isEmpty();
    assertThat(notifications).isEmpty();
  }

  @Test
  void mapsUnrecognizedDiagnosisToUnknown() {
    cache.onMessage(
        messageFrom("two").replace(observationScenario.diagnosis().kind().name(), "BEWITCHED"));

    assertThat(cache.all().getFirst().diagnosis()).isEqualTo(Diagnosis.Kind.UNKNOWN);
  }

  @Test
  void expiresViewThatIsNotRenewed() {
    cache.onMessage(messageFrom("two"));
    time.pass(Duration.ofSeconds(10));

    assertThat(cache.all().getFirst().age()).isEqualTo(Duration.ofSeconds(10));

    time.pass(RedisKeyLayout.TIME_TO_LIVE);

    assertThat(cache.all()).isEmpty();
  }

  private String messageFrom(String instanceName) {
    observationScenario.responds("eu", primary("0/2000"));
    return SharedViewMessage.create(
            instanceName,
            observationScenario.view(),
            observationScenario.observations(),
            observationScenario.nowNanos(),
            observationScenario.now())
        .toJson();
  }
}
