package org.failoverdashboard.core.supervise.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.junit.jupiter.api.Test;

class LocalLeaseStateTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private final LocalLeaseState belief = new LocalLeaseState(room) {};

  @Test
  void expiresOneSecondEarlyMeasuredFromTheRequest() {
    long asked = room.nanos;
    room.advance(Duration.ofSeconds(1));
    belief.renewed(asked, 7);

    room.advance(LocalLeaseState.TTL.minusSeconds(2).minusNanos(1));
    assertThat(belief.leading()).isTrue();
    assertThat(belief.token()).isEqualTo(7);

    room.advance(Duration.ofNanos(1));
    assertThat(belief.leading()).isFalse();
  }

  @Test
  void expiresAtOnceWhenAnotherInstanceHoldsTheLease() {
    belief.renewed(room.nanos, 7);

    belief.renewed(room.nanos, 0);

    assertThat(belief.leading()).isFalse();
    assertThat(belief.token()).isZero();
  }
}
