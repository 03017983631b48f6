package org.failoverdashboard.alerting.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import jakarta.mail.MessagingException;
import jakarta.mail.internet.MimeMessage;
import jakarta.mail.internet.MimeMultipart;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.domain.Fleets;
import org.failoverdashboard.alerting.domain.Notification;
import org.failoverdashboard.alerting.domain.Notification.Occasion;
import org.failoverdashboard.alerting.domain.NotificationFormatter;
import org.failoverdashboard.alerting.internal.NotificationSender.DeliveryResult;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.common.time.SystemTime;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MailSenderTest {
  private final SystemTime time = new SystemTime();
  private final GreenMail server =
      new GreenMail(
          new ServerSetup(0, "127.0.0.1", ServerSetup.PROTOCOL_SMTP).startTlsEnabled(false));
  private final MailSender sender =
      new MailSender(
          new NotificationFormatter("https://db.example.com"),
          TrustedCertificates.sslContext(Optional.empty(), ""));

  @BeforeEach
  void start() {
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop();
  }

  @Test
  void resolutionEmailJoinsThreadOfOriginalEmail() throws MessagingException, IOException {
    assertThat(send(Occasion.BEGUN, "")).isInstanceOf(DeliveryResult.Delivered.class);
    assertThat(send(Occasion.OVER, "")).isInstanceOf(DeliveryResult.Delivered.class);

    MimeMessage originalMail = findReceivedMail("Warning");
    assertThat(findReceivedMail("Closed").getHeader("References"))
        .containsExactly(originalMail.getMessageID());
    assertThat(originalMail.getHeader("Auto-Submitted")).containsExactly("auto-generated");
    assertThat(originalMail.getHeader("To")).containsExactly("ann@example.com, bob@example.com");
  }

  /** Each of the two who get it has one; they are the same. */
  private MimeMessage findReceivedMail(String subjectPrefix) throws MessagingException {
    List<MimeMessage> matchingMails = new ArrayList<>();
    for (MimeMessage mail : server.getReceivedMessages()) {
      if (mail.getSubject().startsWith(subjectPrefix)) {
        matchingMails.add(mail);
      }
    }
    assertThat(matchingMails).hasSize(2);
    return matchingMails.getFirst();
  }

  /** An end of a line in the headline would begin a header of its own. */
  @Test
  void escapesUserTextInSubjectAndBody() throws MessagingException, IOException {
    send(Occasion.BEGUN, "");

    MimeMessage mail = server.getReceivedMessages()[0];
    assertThat(mail.getSubject()).isEqualTo("Warning: orders: <b>späť</b> Bcc: eve@example.com");
    assertThat(mail.getHeader("Bcc")).isNull();
    MimeMultipart parts = (MimeMultipart) mail.getContent();
    assertThat(parts.getBodyPart(0).getContent().toString()).contains("<b>späť</b>");
    assertThat(parts.getBodyPart(1).getContent().toString())
        .contains("&lt;b&gt;späť&lt;/b&gt;")
        .contains("<a href=\"https://db.example.com/clusters/orders\">");
  }

  /** This server offers no encryption. */
  @Test
  void neverSendsPasswordWithoutTls() {
    assertThat(send(Occasion.BEGUN, "secret"))
        .isInstanceOfSatisfying(
            DeliveryResult.RetryLater.class, later -> assertThat(later.why()).contains("STARTTLS"));
    assertThat(server.getReceivedMessages()).isEmpty();
  }

  /** All would get it again and again for the sake of one, or of a server that says no goodbye. */
  @ParameterizedTest
  @CsvSource({
    "nobody, ",
    "bob, 'The mail server accepted the message, but not for bob@example.com'"
  })
  void emailAcceptedForSomeRecipientsCountsAsDelivered(
      String unknownRecipient, @Nullable String rejectedRecipients)
      throws IOException, InterruptedException {
    List<String> receivedLines = new CopyOnWriteArrayList<>();
    try (ServerSocket serverSocket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread thread =
          Thread.ofVirtual()
              .start(() ->
                  serveRejectingRecipient(
                      unknownRecipient, "250 taken", serverSocket, receivedLines));

      assertThat(send(serverSocket.getLocalPort(), Occasion.BEGUN, ""))
          .isEqualTo(
              new DeliveryResult.Delivered(
                  Objects.requireNonNullElse(
                      rejectedRecipients, "The mail server accepted the message"),
                  rejectedRecipients));
      thread.join();
    }
    assertThat(receivedLines).contains("RCPT TO:<ann@example.com>", "DATA", ".");
  }

  /** A sender that times out too early would repeat the message. */
  @Test
  void usesSeparateTimeoutForMessageData() throws IOException {
    MailSender shortTimeoutSender =
        new MailSender(
            new NotificationFormatter(""),
            TrustedCertificates.sslContext(Optional.empty(), ""),
            Duration.ofMillis(50));
    List<String> receivedLines = new CopyOnWriteArrayList<>();
    try (ServerSocket slowServer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual()
          .start(() -> serveRejectingRecipient("nobody", null, slowServer, receivedLines));

      DeliveryResult result =
          assertTimeout(
              Duration.ofSeconds(8),
              () -> send(shortTimeoutSender, slowServer.getLocalPort(), Occasion.BEGUN, ""));
      assertThat(result).isInstanceOf(DeliveryResult.RetryLater.class);
      assertThat(receivedLines).contains(".");
    }
  }

  /**
   * Answers no QUIT: it resets the connection.
   *
   * @param dataReply its answer to a whole mail; null when it does not come
   */
  static void serveRejectingRecipient(
      String unknownRecipient,
      @Nullable String dataReply,
      ServerSocket server,
      List<String> receivedLines) {
    try (Socket client = server.accept();
        BufferedReader in =
            new BufferedReader(
                new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))) {
      client.setSoLinger(true, 0);
      reply(client, "220 here");
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        receivedLines.add(line);
        if (line.equals("DATA")) {
          reply(client, "354 send the message");
        } else if (line.equals(".")) {
          if (dataReply != null) {
            reply(client, dataReply);
          }
        } else if (line.equals("QUIT")) {
          return;
        } else if (line.contains("<" + unknownRecipient + "@")) {
          reply(client, "550 no such mailbox");
        } else if (line.startsWith("EHLO") || line.startsWith("MAIL") || line.startsWith("RCPT")) {
          reply(client, "250 yes");
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void reply(Socket client, String line) throws IOException {
    client.getOutputStream().write((line + "\r\n").getBytes(StandardCharsets.UTF_8));
  }

  private DeliveryResult send(Occasion occasion, String password) {
    return send(server.getSmtp().getPort(), occasion, password);
  }

  private DeliveryResult send(int port, Occasion occasion, String password) {
    return send(sender, port, occasion, password);
  }

  private DeliveryResult send(MailSender sender, int port, Occasion occasion, String password) {
    Alert alert = Fleets.lagAlert("<b>späť</b>\r\nBcc: eve@example.com");
    ChannelTarget target =
        new ChannelTarget(
            ChannelType.EMAIL,
            "smtp://127.0.0.1:" + port,
            password,
            "me@example.com",
            "me@example.com",
            List.of("ann@example.com", "bob@example.com"));
    return sender.send(
        new Notification(new UUID(0, 7), occasion, List.of(alert)), target, time.now());
  }
}
