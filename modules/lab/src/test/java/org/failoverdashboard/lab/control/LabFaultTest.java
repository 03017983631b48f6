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
  void lagDoesNotDelayStandbyFeedback() {
    LinkFault lag = LabFault.LAG.linkFault(LAG, Duration.ZERO);

    assertThat(lag.delay(Direction.FROM_SERVER)).isEqualTo(LAG);
    assertThat(lag.delay(Direction.TO_SERVER)).isZero();
  }

  @Test
  void flappingAlternatesBetweenOutageAndRecovery() {
    assertThat(flappingFaultAt(0)).isEqualTo(LinkFault.CUT);
    assertThat(flappingFaultAt(2)).isEqualTo(LinkFault.NONE);
    assertThat(flappingFaultAt(4)).isEqualTo(LinkFault.CUT);
  }

  @Test
  void onlyReplicationFaultsLeaveClientsUnaffected() {
    assertThat(LabFault.values())
        .filteredOn(fault -> !fault.affectsClients())
        .containsExactly(LabFault.LAG, LabFault.PARTITION);
  }

  @Test
  void rejectsUnknownFaultName() {
    assertThat(LabFault.parse("silence")).isEqualTo(LabFault.SILENCE);
    assertThatThrownBy(() -> LabFault.parse("flood")).isInstanceOf(LabException.class);
  }

  private static LinkFault flappingFaultAt(int seconds) {
    return LabFault.FLAPPING.linkFault(Duration.ZERO, Duration.ofSeconds(seconds));
  }
}
