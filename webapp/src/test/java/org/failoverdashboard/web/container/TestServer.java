package org.failoverdashboard.web.container;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.web.Programs;
import org.jboss.arquillian.core.spi.LoadableExtension;

/**
 * Lays out a Liberty server for Arquillian, with a control database and a Redis of its own, before
 * Arquillian reads where it is. They end with the JVM.
 */
public final class TestServer implements LoadableExtension {
  /** Of the user {@code admin}. */
  static final String PASSWORD = Deployment.PASSWORD;

  @Override
  public void register(ExtensionBuilder builder) {
    if (System.getProperty("inside.user") != null) {
      return;
    }
    try {
      start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void start() throws IOException {
    Deployment deployment = Deployment.temporary(Programs.REPOSITORY);
    int port = Deployment.freePort();
    Path user = deployment.directory().resolve("usr");
    new ServerFiles(user.resolve("servers/inside"))
        .write(
            deployment.startPostgres("control"),
            deployment.startRedis(),
            port,
            Deployment.freePort());
    System.setProperty("inside.liberty", ServerFiles.buildDirectory().resolve("wlp").toString());
    System.setProperty("inside.user", user.toString());
    System.setProperty("inside.http.port", Integer.toString(port));
  }
}
