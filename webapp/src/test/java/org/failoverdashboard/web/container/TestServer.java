package org.failoverdashboard.web.container;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.embedded.RedisServer;
import org.failoverdashboard.embedded.RedisSettings;
import org.failoverdashboard.fixtures.TempDirectories;
import org.jboss.arquillian.core.spi.LoadableExtension;

/**
 * Lays out a Liberty server for Arquillian, with a control database and a Redis of its own, before
 * Arquillian reads where it is. They end with the JVM.
 */
public final class TestServer implements LoadableExtension {
  /** Of the user {@code admin}. */
  static final String PASSWORD = "inside-only";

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
    Time time = new SystemTime();
    Path directory = TempDirectories.passable("failover-inside");
    PostgresServer database =
        new PostgresServer(
            PostgresSettings.of("control", directory.resolve("control"), nextPort(), PASSWORD),
            time);
    RedisServer redis =
        new RedisServer(
            new RedisSettings(directory.resolve("redis"), nextPort(), PASSWORD, false), time);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDown(database, redis, directory)));
    database.start();
    redis.start();

    int port = nextPort();
    Path user = directory.resolve("usr");
    new ServerFiles(user.resolve("servers/inside")).write(database, redis, port, nextPort());
    System.setProperty("inside.liberty", ServerFiles.buildDirectory().resolve("wlp").toString());
    System.setProperty("inside.user", user.toString());
    System.setProperty("inside.http.port", Integer.toString(port));
  }

  private static int nextPort() {
    return PortAllocator.shared().next();
  }

  private static void shutDown(PostgresServer database, RedisServer redis, Path directory) {
    redis.close();
    database.close();
    TempDirectories.delete(directory);
  }
}
