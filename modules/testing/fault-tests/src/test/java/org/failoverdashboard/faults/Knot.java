package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.ProcessUser;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** A real Knot DNS server on loopback that accepts signed updates of the zone {@code db.test}. */
final class Knot implements AutoCloseable {
  static final String SECRET = Base64.getEncoder().encodeToString(new byte[32]);

  final int port = PortAllocator.shared().next();
  private final ChildProcess process;

  Knot(Path directory) throws IOException {
    // The path of the control socket must be short.
    Path serverDirectory = Files.createDirectories(directory.resolve("k" + port));
    ProcessUser.detect().chown(serverDirectory);
    ProcessUser.detect()
        .chown(
            Files.writeString(
                serverDirectory.resolve("db.test.zone"),
                "@ 5 SOA ns admin 1 60 60 600 5\n@ 5 NS ns\nns 5 A 127.0.0.1\n"));
    ProcessUser.detect()
        .chown(
            Files.writeString(
                serverDirectory.resolve("knot.conf"),
                """
                server:
                  listen: 127.0.0.1@%1$d
                  rundir: %2$s
                database:
                  storage: %2$s
                key:
                  - id: failover
                    algorithm: hmac-sha256
                    secret: %3$s
                acl:
                  - id: update
                    key: failover
                    action: update
                zone:
                  - domain: db.test
                    storage: %2$s
                    acl: update
                """
                    .formatted(port, serverDirectory, SECRET)));
    process =
        ChildProcess.start(
            ProcessUser.detect(),
            List.of("/usr/sbin/knotd", "-c", serverDirectory.resolve("knot.conf").toString()),
            Map.of(),
            serverDirectory,
            directory.resolve("knot.log"));
  }

  /** Returns the addresses of a name; none while the server is starting. */
  Set<String> resolve(String name) {
    SimpleResolver resolver = new SimpleResolver(new InetSocketAddress("127.0.0.1", port));
    resolver.setTCP(true);
    try {
      return resolver
          .send(Message.newQuery(Record.newRecord(Name.fromString(name + "."), Type.A, DClass.IN)))
          .getSection(Section.ANSWER)
          .stream()
          .map(Record::rdataToString)
          .collect(Collectors.toSet());
    } catch (IOException notReady) {
      assertThat(process.isAlive()).as(process::logTail).isTrue();
      return Set.of();
    }
  }

  @Override
  public void close() {
    process.killTree();
  }
}
