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
    CountDownLatch waiting = new CountDownLatch(MAX_CONCURRENT);
    CompletableFuture<Boolean> fetch = new CompletableFuture<>();
    var verifier =
        new MicroProfileJwtVerifier(
            token -> {
              waiting.countDown();
              return token.equals("extra") || fetch.join();
            },
            Duration.ZERO);

    Result duringFetch;
    try (ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < MAX_CONCURRENT; i++) {
        requests.execute(() -> verifier.verify("token"));
      }
      waiting.await();
      duringFetch = verifier.verify("extra");
      fetch.complete(true);
    }

    assertThat(duringFetch).isEqualTo(Result.BUSY);
    assertThat(verifier.verify("extra")).isEqualTo(Result.VALID);
  }
}
