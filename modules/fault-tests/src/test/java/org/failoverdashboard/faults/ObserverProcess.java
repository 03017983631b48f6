package org.failoverdashboard.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/** Runs a test instance in a separate JVM, so that it can be killed or suspended. */
final class ObserverProcess {
  /** One look at each server does not show that the standbys hold what was confirmed before. */
  static final String READY = "ready";

  private ObserverProcess() {}

  /** Takes the file of its settings; prints what it tells. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    ObserverSettings settings = ObserverSettings.read(Path.of(arguments[0]));
    try (Observer observer =
        new Observer(
            settings,
            new ShiftedTime(),
            event -> {
              System.out.println(Told.of(event).line());
              System.out.flush();
            })) {
      observer.start();
      while (!observer.sees(FaultLab.CLUSTER) || !observer.knowsWhatIsHeld(FaultLab.CLUSTER)) {
        Thread.sleep(20);
      }
      System.out.println(READY);
      new CountDownLatch(1).await();
    }
  }
}
