package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.security.MicroProfileJwtVerifier.MAX_CONCURRENT;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.failoverdashboard.web.security.MicroProfileJwtVerifier.Result;
import org.junit.jupiter.api.Test;

class MicroProfileJwtVerifierTest {
  @Test
  void limitsTheThreadsThatWaitForAKeyFetch() throws InterruptedException {
    CountDownLatch waitingThreads = new CountDownLatch(MAX_CONCURRENT);
    CompletableFuture<Boolean> keyFetch = new CompletableFuture<>();
    var verifier =
        new MicroProfileJwtVerifier(
            token -> {
              waitingThreads.countDown();
              return token.equals("extra") || keyFetch.join();
            },
            Duration.ZERO);

    Result duringFetch;
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < MAX_CONCURRENT; i++) {
        executor.execute(() -> verifier.verify("token"));
      }
      waitingThreads.await();
      duringFetch = verifier.verify("extra");
      keyFetch.complete(true);
    }

    assertThat(duringFetch).isEqualTo(Result.BUSY);
    assertThat(verifier.verify("extra")).isEqualTo(Result.VALID);
  }
}
