package org.failoverdashboard.lab.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.lab.network.LinkFault.Direction;
import org.junit.jupiter.api.Test;

class LabFaultTest {
  private static final Duration LAG = Duration.ofSeconds(2);

  @Test
  void whatALaggingStandbyReportsArrivesInTime() {
    LinkFault lag = LabFault.LAG.link(LAG, Duration.ZERO);

    assertThat(lag.delay(Direction.FROM_SERVER)).isEqualTo(LAG);
    assertThat(lag.delay(Direction.TO_SERVER)).isZero();
  }

  @Test
  void flappingIsAnOutageThatComesAndGoes() {
    assertThat(flapping(0)).isEqualTo(LinkFault.CUT);
    assertThat(flapping(2)).isEqualTo(LinkFault.NONE);
    assertThat(flapping(4)).isEqualTo(LinkFault.CUT);
  }

  @Test
  void onlyWhatSeparatesNodesLeavesObserversAndClientsAlone() {
    assertThat(LabFault.values())
        .filteredOn(fault -> !fault.reachesClients())
        .containsExactly(LabFault.LAG, LabFault.PARTITION);
  }

  @Test
  void anUnknownWordIsRefused() {
    assertThat(LabFault.of("silence")).isEqualTo(LabFault.SILENCE);
    assertThatThrownBy(() -> LabFault.of("flood")).isInstanceOf(LabException.class);
  }

  private static LinkFault flapping(int seconds) {
    return LabFault.FLAPPING.link(Duration.ZERO, Duration.ofSeconds(seconds));
  }
}
