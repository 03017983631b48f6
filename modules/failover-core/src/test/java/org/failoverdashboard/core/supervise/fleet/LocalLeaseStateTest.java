package org.failoverdashboard.core.supervise.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.junit.jupiter.api.Test;

class LocalLeaseStateTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final LocalLeaseState lease = new LocalLeaseState(fixture) {};

  @Test
  void leaseExpiresOneSecondEarlyCountedFromRenewalRequest() {
    long requestedNanos = fixture.nanos;
    fixture.advance(Duration.ofSeconds(1));
    lease.recordRenewal(requestedNanos, 7);

    fixture.advance(LocalLeaseState.TTL.minusSeconds(2).minusNanos(1));
    assertThat(lease.leading()).isTrue();
    assertThat(lease.token()).isEqualTo(7);

    fixture.advance(Duration.ofNanos(1));
    assertThat(lease.leading()).isFalse();
  }

  @Test
  void localLeaseExpiresImmediatelyWhenAnotherInstanceHoldsIt() {
    lease.recordRenewal(fixture.nanos, 7);

    lease.recordRenewal(fixture.nanos, 0);

    assertThat(lease.leading()).isFalse();
    assertThat(lease.token()).isZero();
  }
}
