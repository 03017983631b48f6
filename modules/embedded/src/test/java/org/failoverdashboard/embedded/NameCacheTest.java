package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class NameCacheTest {
  @Test
  @Timeout(60)
  void serverSeesChangedAndNewAddressesAfterTwoSeconds(@TempDir Path directory) throws Exception {
    Files.writeString(
        directory.resolve("Lookup.java"),
        """
        void main() throws Exception {
          Files.writeString(Path.of("hosts"), "127.0.0.1 moved.test");
          InetAddress.getByName("moved.test");
          new InetSocketAddress("new.test", 1);
          Files.writeString(Path.of("hosts"), "127.0.0.2 moved.test new.test");
          Thread.sleep(2000);
          IO.print(InetAddress.getByName("moved.test") + " " + InetAddress.getByName("new.test"));
        }
        """);
    Process lookup =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djdk.net.hosts.file=hosts",
                "-Djava.security.properties="
                    + Path.of("../../liberty-config/name-cache.security").toAbsolutePath(),
                "Lookup.java")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();

    assertThat(lookup.inputReader().readAllAsString())
        .endsWith("moved.test/127.0.0.2 new.test/127.0.0.2");
  }
}
