package org.failoverdashboard.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.embedded.PostgresSettings;
import org.jspecify.annotations.Nullable;

/**
 * Prepares each kind of data directory once per JVM, and copies it for later servers. Only tests
 * enable this, with {@code -Dlab.templates=true}: a killed demo would leave the templates behind.
 */
public final class DataDirectoryTemplates {
  /** Everything that determines the content of a prepared directory. */
  private record Key(
      String kind, @Nullable Path installation, int walSegmentMegabytes, String password) {}

  private static final Map<Key, Path> TEMPLATES = new HashMap<>();

  private DataDirectoryTemplates() {}

  /**
   * Creates the server's data directory, with a system identifier of its own. Does nothing if the
   * directory exists.
   *
   * @param kind names what the preparation does
   * @param preparation creates the directory if there is no template; a server that it starts is
   *     stopped afterward
   */
  public static void initialize(PostgresServer server, String kind, Runnable preparation) {
    if (server.isInitialised()) {
      return;
    }
    PostgresSettings settings = server.settings();
    Key key =
        new Key(kind, settings.installed(), settings.walSegmentMegabytes(), settings.password());
    try {
      Path template = find(key);
      if (template == null) {
        preparation.run();
        server.stop(StopMode.FAST);
        save(key, server.dataDirectory());
      } else {
        DataDirectories.copyStopped(template, server.dataDirectory());
        SystemIdentifier.renew(server.dataDirectory());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot create " + server.dataDirectory(), e);
    }
  }

  private static synchronized @Nullable Path find(Key key) {
    return TEMPLATES.get(key);
  }

  private static synchronized void save(Key key, Path dataDirectory) throws IOException {
    if (Boolean.getBoolean("lab.templates") && !TEMPLATES.containsKey(key)) {
      Path template = Files.createTempDirectory("failover-template");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(template)));
      DataDirectories.copyStopped(dataDirectory, template);
      TEMPLATES.put(key, template);
    }
  }

  private static void delete(Path template) {
    try {
      BinaryCache.deleteTree(template);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
