package org.failoverdashboard.alerting.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.common.network.OutboundHttp;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.fixtures.Eventually;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends notifications to a real Uvicorn and through a real Tinyproxy. */
@Timeout(120)
@Tag("alerts")
class HttpServersIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private final int port = PortAllocator.shared().next();
  private final List<ChildProcess> processes = new ArrayList<>();

  @AfterEach
  void stop() {
    processes.forEach(ChildProcess::killTree);
  }

  @Test
  void uvicornServerReceivesWebhookBody() throws Exception {
    Files.writeString(
        directory.resolve("hook.py"),
        """
        async def app(scope, receive, send):
            body = (await receive()).get("body")
            await send({"type": "http.response.start", "status": 200 if body else 422})
            await send({"type": "http.response.body"})
        """);
    ChildProcess uvicorn =
        start("uvicorn", "--http=httptools", "--lifespan=off", "--port=" + port, "hook:app");
    Eventually.holds("Uvicorn listens", TIMEOUT, () -> uvicorn.logTail().contains("running on"));

    assertThat(send("http://127.0.0.1:" + port, "", Optional.empty())).startsWith("Delivered");
  }

  @Test
  void tunnelsHttpsThroughProxyWithPassword() throws Exception {
    Files.writeString(
        directory.resolve("proxy.conf"),
        "Listen 127.0.0.1\nPort " + port + "\nBasicAuth ann secret\n");
    ChildProcess proxy = start("tinyproxy", "-d", "-c", "proxy.conf");
    Eventually.holds(
        "Tinyproxy listens", TIMEOUT, () -> proxy.logTail().contains("Accepting connections"));
    CertificateAuthority authority = CertificateAuthority.in(directory.resolve("ca"));

    try (Receiver receiver = Receiver.overTls(authority.sign("receiver", "ip:127.0.0.1"))) {
      assertThat(
              send(receiver.address(), "http://127.0.0.1:" + port, Optional.of(authority.file())))
          .contains("HTTP 407");
      // The password needs one of the product's JVM options, which Java reads only once.
      ChildProcess sender =
          start(
              System.getProperty("java.home") + "/bin/java",
              "@" + Path.of("../../liberty-config/jvm.options").toAbsolutePath(),
              "-cp",
              System.getProperty("java.class.path"),
              HttpServersIT.class.getName(),
              receiver.address(),
              "http://ann:secret@127.0.0.1:" + port,
              authority.file().toString());

      assertThat(sender.awaitExit(TIMEOUT)).isTrue();
      assertThat(sender.logTail()).contains("Delivered");
      assertThat(receiver.acceptedBodies()).hasSize(1);
      assertThat(receiver.lastHeaders()).doesNotContainKey("Proxy-authorization");
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    System.out.println(send(arguments[0], arguments[1], Optional.of(Path.of(arguments[2]))));
  }

  private static String send(String address, String proxy, Optional<Path> caFile)
      throws InterruptedException {
    return new HttpSender(
            new JsonMapper(),
            TrustedCertificates.sslContext(caFile, ""),
            OutboundHttp.parse(proxy, ""))
        .send(
            new ChannelTarget(ChannelType.WEBHOOK, address, "", "", "", List.of()), Map.of("a", 1))
        .toString();
  }

  private ChildProcess start(String... command) throws IOException {
    processes.add(
        ChildProcess.start(
            new ProcessUser.CurrentOsUser(),
            List.of(command),
            Map.of(),
            directory,
            directory.resolve(processes.size() + ".log")));
    return processes.getLast();
  }
}
