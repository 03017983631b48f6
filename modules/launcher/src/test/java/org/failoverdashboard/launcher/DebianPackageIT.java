package org.failoverdashboard.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.PortAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The Debian package in a Debian with nothing but what each has. There is no systemd in it: the
 * service's command is run as its unit says.
 */
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class DebianPackageIT {
  private static final Path LOG = Path.of("target", "debian.log").toAbsolutePath();
  private static final String NAME = "failover-dashboard";

  /** How a JVM says that it was asked to end. */
  private static final int TERMINATED = 143;

  private final Time time = new SystemTime();
  private Path directory = Path.of("");
  private Path debian = Path.of("");

  @BeforeEach
  void makeDirectory() throws IOException {
    directory = Files.createTempDirectory("failover-debian");
    debian = Files.createDirectory(directory.resolve("debian"));
  }

  private void makeDebian() throws Exception {
    assertTrue(
        System.getProperty("user.name").equals("root"),
        "The Debian package is not tried: only root may make a Debian to install it in");
    assertTrue(
        Files.isExecutable(Path.of("/usr/sbin/debootstrap")),
        "The Debian package is not tried: there is no debootstrap here");
    String release = setting(Files.readString(Path.of("/etc/os-release")), "VERSION_CODENAME");
    Files.createDirectories(LOG.getParent());
    Process made =
        new ProcessBuilder(
                "debootstrap", "--variant=minbase", "--include=adduser", release, debian.toString())
            .redirectErrorStream(true)
            .redirectOutput(LOG.toFile())
            .start();
    assertTrue(
        made.waitFor() == 0,
        "The Debian package is not tried: debootstrap could not fetch a Debian, see " + LOG);
  }

  @AfterEach
  void removeDebian() throws IOException {
    BinaryCache.deleteTree(directory);
  }

  /** Of what it cannot read it only warns, and goes on without. */
  @Test
  void systemdReadsAllOfItsUnit() throws Exception {
    Path tool = Path.of("/usr/bin/systemd-analyze");
    assertTrue(Files.isExecutable(tool), "The unit is not tried: there is no systemd-analyze here");
    String root = debian.toString();
    done("dpkg-deb", "--extract", ReleaseIT.released(".deb").toString(), root);
    // The targets that it names.
    done("cp", "--recursive", "/usr/lib/systemd/system", root + "/usr/lib/systemd");

    assertThat(done(tool.toString(), "verify", "--man=no", "--root=" + root, NAME + ".service"))
        .isEmpty();
  }

  @Test
  void itRunsAsItsOwnUserAndLeavesItsDataBehind() throws Exception {
    makeDebian();
    int port = PortAllocator.shared().next();
    int tlsPort = PortAllocator.shared().next();
    Path data = debian.resolve("var/lib").resolve(NAME);
    Files.copy(ReleaseIT.released(".deb"), debian.resolve("package.deb"));
    said("dpkg", "--install", "/package.deb");
    Path settings = debian.resolve("etc").resolve(NAME).resolve("failover.conf");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(settings)))
        .isEqualTo("rw-r-----");
    ReleaseIT.changeByConsole(data.resolve("liberty/conf"), tlsPort);
    said("chown", "-R", NAME + ":", "/var/lib/" + NAME);
    // An upgrade, from itself, where somebody wants no such file.
    Files.delete(settings);
    said("dpkg", "--install", "/package.deb");
    assertThat(settings).doesNotExist();
    Files.writeString(settings, "FAILOVER_HTTP_PORT=%d%nFAILOVER_AGENT_PORT=0%n".formatted(port));

    Process service = service();
    try {
      assertThat(ReleaseIT.await(service, ReleaseIT.READY))
          .contains("https://127.0.0.1:" + tlsPort, "are in /var/lib/" + NAME + ":");
      while (!health(port).startsWith("{\"status\":\"UP\"")) {
        time.sleep(Duration.ofSeconds(1));
      }
      assertThat(PortAllocator.isFree(tlsPort)).isFalse();
    } finally {
      service.children().forEach(ProcessHandle::destroy);
      service.waitFor(60, TimeUnit.SECONDS);
    }
    assertThat(service.exitValue()).isEqualTo(TERMINATED);

    said("dpkg", "--purge", NAME);
    assertThat(debian.resolve("usr/lib").resolve(NAME)).doesNotExist();
    assertThat(data.resolve("secrets.properties")).isNotEmptyFile();
    assertThat(data.resolve("control/PG_VERSION")).isNotEmptyFile();
  }

  private Process service() throws IOException {
    String unit =
        Files.readString(debian.resolve("usr/lib/systemd/system").resolve(NAME + ".service"));
    String user = setting(unit, "User");
    List<String> command = new ArrayList<>(List.of("setpriv", "--no-new-privs", "--init-groups"));
    command.addAll(List.of("--reuid=" + user, "--regid=" + setting(unit, "Group")));
    // Of what systemd.exec(5) says that it sets; and as the program is started in all tests.
    command.addAll(List.of("env", "HOME=/var/lib/" + NAME, "USER=" + user, "JOURNAL_STREAM=1:1"));
    command.add("JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1");
    command.addAll(List.of(setting(unit, "ExecStart").split(" ", -1)));
    return inside(command.toArray(String[]::new));
  }

  private static String setting(String file, String name) {
    return Pattern.compile("(?m)^" + name + "=(.*)$")
        .matcher(file)
        .results()
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + name + " in " + file))
        .group(1);
  }

  private static String health(int port) throws IOException, InterruptedException {
    URI address = URI.create("http://127.0.0.1:" + port + "/health");
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString()).body();
    }
  }

  private void said(String... command) throws IOException {
    said(inside(command));
  }

  private static String done(String... command) throws IOException {
    return said(new ProcessBuilder(command).redirectErrorStream(true).start());
  }

  private static String said(Process process) throws IOException {
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.onExit().join().exitValue()).as(said).isZero();
    return said;
  }

  /** With processes and mounts of its own, which end with it. */
  private Process inside(String... command) throws IOException {
    List<String> all = new ArrayList<>(List.of("unshare", "--mount", "--pid", "--fork"));
    all.addAll(List.of("--kill-child", "--root=" + debian, "--wd=/", "--mount-proc"));
    all.addAll(List.of("env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin"));
    all.addAll(List.of(command));
    return new ProcessBuilder(all).redirectErrorStream(true).start();
  }
}
