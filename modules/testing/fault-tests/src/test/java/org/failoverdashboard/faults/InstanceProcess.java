package org.failoverdashboard.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.failoverdashboard.common.time.SystemTime;

/** Runs a test instance in a separate JVM, so that it can be killed or suspended. */
final class InstanceProcess {
  /**
   * Printed when the instance has seen the standbys catch up. One probe of each server does not
   * prove that they hold all earlier commits.
   */
  static final String READY_LINE = "ready";

  private InstanceProcess() {}

  /** Takes the path of the settings file and prints each event. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    LabInstanceSettings settings = LabInstanceSettings.read(Path.of(arguments[0]));
    try (LabInstance labInstance =
        new LabInstance(
            settings, new SystemTime(), it -> System.out.println(EmittedEvent.from(it)))) {
      labInstance.start();
      while (!labInstance.seesCluster(FaultLab.CLUSTER)
          || !labInstance.hasSeenStandbysCatchUp(FaultLab.CLUSTER)) {
        Thread.sleep(20);
      }
      System.out.println(READY_LINE);
      new CountDownLatch(1).await();
    }
  }
}
