package org.failoverdashboard.launcher.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.embedded.Signal;
import org.failoverdashboard.fixtures.Eventually;
import org.postgresql.ds.PGSimpleDataSource;

/** Debian's PgBouncer in transaction mode, which gives its sessions out in turn. */
final class Pooler implements AutoCloseable {
  /** How many it has with the server. */
  static final int POOL_SIZE = 2;

  private static final Path EXECUTABLE = Path.of("/usr/sbin/pgbouncer");
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final int port = PortAllocator.shared().next();
  private final ChildProcess process;

  Pooler(Path directory, PostgresServer server) throws IOException {
    Path home = Files.createDirectory(directory.resolve("pooler"));
    Path settings =
        Files.writeString(
            home.resolve("pgbouncer.ini"),
            """
            [databases]
            postgres = host=127.0.0.1 port=%d dbname=postgres user=postgres password=%s
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = %d
            unix_socket_dir =
            auth_type = any
            pool_mode = transaction
            server_round_robin = 1
            default_pool_size = %d
            ignore_startup_parameters = extra_float_digits
            """
                .formatted(
                    server.settings().port(), server.settings().password(), port, POOL_SIZE));
    ProcessUser.detect().chown(home);
    ProcessUser.detect().chown(settings);
    process =
        ChildProcess.start(
            ProcessUser.detect(),
            List.of(EXECUTABLE.toString(), settings.toString()),
            Map.of(),
            home,
            directory.resolve("pooler.log"));
    Eventually.holds(process::logTail, TIMEOUT, () -> process.logTail().contains("process up"));
  }

  static boolean isInstalled() {
    return Files.exists(EXECUTABLE);
  }

  /** As the tools reach it with {@code FAILOVER_DB_PREPARE_THRESHOLD=0}. */
  DataSource dataSource() {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl("jdbc:postgresql://127.0.0.1:" + port + "/postgres");
    source.setUser("anybody");
    source.setPrepareThreshold(0);
    return source;
  }

  @Override
  public void close() {
    process.signal(Signal.TERM);
    if (!process.awaitExit(TIMEOUT)) {
      process.killTree();
    }
  }
}
