package org.failoverdashboard.web.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class SendExecutorTest {
  private final SendExecutor sender = new SendExecutor(new ManualTime());

  @Test
  void writesOnAPlatformThread() throws Exception {
    assertThat(CompletableFuture.supplyAsync(Thread::currentThread, sender).get().isVirtual())
        .isFalse();
  }

  @Test
  void blockedWritesDelayNeitherQueuedNorLaterWrites() throws Exception {
    CompletableFuture<String> unblock = new CompletableFuture<>();
    List<CompletableFuture<String>> blockedWrites =
        Stream.generate(() -> CompletableFuture.supplyAsync(unblock::join, sender))
            .limit(100)
            .toList();

    assertThat(CompletableFuture.supplyAsync(() -> "queued", sender).get()).isEqualTo("queued");
    assertThat(CompletableFuture.supplyAsync(() -> "later", sender).get()).isEqualTo("later");

    unblock.complete("sent");
    assertThat(blockedWrites).extracting(CompletableFuture::get).containsOnly("sent");
  }
}
