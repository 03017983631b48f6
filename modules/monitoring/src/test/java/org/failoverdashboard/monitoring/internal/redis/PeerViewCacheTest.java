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
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.domain.ClusterDiagnoser;
import org.junit.jupiter.api.Test;

class PeerViewCacheTest {
  private final ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us");
  private final ManualTime time = new ManualTime();
  private final List<PeerView> told = new ArrayList<>();
  private final PeerViewCache sights = new PeerViewCache("one", told::add, time);

  @Test
  void storesViewOfAnotherInstance() {
    observationScenario.at(100).fails("us", FailureKind.REFUSED);

    sights.heard(document("two"));

    PeerView heard = sights.all().getFirst();
    assertThat(heard.observer()).isEqualTo("two");
    assertThat(heard.name()).isEqualTo("orders");
    assertThat(heard.diagnosis()).isEqualTo(diagnosis().kind());
    assertThat(heard.unusable()).hasSize(1);
    assertThat(heard.unusable().getFirst().kind()).isEqualTo(FailureKind.REFUSED);
  }

  @Test
  void notifiesOnlyOnChange() {
    sights.heard(document("two"));
    sights.heard(document("two"));
    observationScenario.at(100).fails("us", FailureKind.REFUSED);
    sights.heard(document("two"));
    sights.heard(document("two"));

    assertThat(told).hasSize(2);
  }

  @Test
  void ignoresOwnAndMalformedMessages() {
    sights.heard(document("one"));
    sights.heard("{\"observer\":\"two\"}");
    sights.heard("no JSON");

    assertThat(sights.all()).isEmpty();
    assertThat(told).isEmpty();
  }

  @Test
  void mapsUnrecognizedDiagnosisToUnknown() {
    sights.heard(document("two").replace(diagnosis().kind().name(), "BEWITCHED"));

    assertThat(sights.all().getFirst().diagnosis()).isEqualTo(Diagnosis.Kind.UNKNOWN);
  }

  @Test
  void expiresViewThatIsNotRenewed() {
    sights.heard(document("two"));
    time.pass(Duration.ofSeconds(10));

    assertThat(sights.all().getFirst().age()).isEqualTo(Duration.ofSeconds(10));

    time.pass(RedisKeyLayout.TIME_TO_LIVE);

    assertThat(sights.all()).isEmpty();
  }

  private Diagnosis diagnosis() {
    return ClusterDiagnoser.diagnose(observationScenario.seen(), observationScenario.nowNanos());
  }

  private String document(String observer) {
    observationScenario.answers("eu", primary("0/2000"));
    var cluster = observationScenario.seen().cluster();
    ClusterView view =
        new ClusterView(
            cluster.id(),
            cluster.name(),
            cluster.term(),
            cluster.primary(),
            diagnosis(),
            cluster.paused(),
            List.of(),
            List.of(),
            observationScenario.now());
    return SharedViewMessage.of(
            observer,
            view,
            observationScenario.seen(),
            observationScenario.nowNanos(),
            observationScenario.now())
        .json();
  }
}
