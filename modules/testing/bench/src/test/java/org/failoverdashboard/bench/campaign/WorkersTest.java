package org.failoverdashboard.bench.campaign;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class WorkersTest {
  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void reportsAFailureWhileAnotherTaskWaits() {
    CompletableFuture<String> healed = new CompletableFuture<>();
    Runnable failing =
        () -> {
          throw new IllegalStateException("the fault was not injected");
        };

    assertThatThrownBy(() -> Workers.inParallel(List.of(healed::join, failing), Runnable::run))
        .hasMessage("the fault was not injected");
    healed.complete("");
  }
}
