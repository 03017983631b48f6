package org.failoverdashboard.web.live;

import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTask.Step;
import org.failoverdashboard.common.threads.ManagedThreads;
import org.failoverdashboard.web.access.WebSocketAuthorizer;
import org.failoverdashboard.web.live.samples.RecentSamples;
import org.failoverdashboard.web.live.status.DegradedComponents;

/**
 * Starts the push thread and its one-second task.
 *
 * <p>It is a platform thread, because a virtual thread would queue behind the processing of probe
 * results.
 */
@ApplicationScoped
class LivePushThread {
  @Resource(lookup = ManagedThreads.PLATFORM)
  private ManagedThreadFactory threads;

  @Produces
  PeriodicTask start(
      LiveEventQueue queue,
      DegradedComponents components,
      RecentSamples samples,
      WebSocketAuthorizer webSockets) {
    Thread thread = threads.newThread(queue::run);
    thread.setName("live-push");
    thread.start();
    List<Step> steps =
        List.of(
            new Step("sample-live-charts", samples::sample),
            new Step("revalidate-websockets", webSockets::revalidate),
            new Step("push-status", () -> queue.tick(components.check())));
    return new PeriodicTask("update-live-feed", Duration.ofSeconds(1), steps)
        .onStop(thread::interrupt);
  }
}
