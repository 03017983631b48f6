package org.failoverdashboard.web.https;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.postgresql.ssl.NonValidatingFactory;

/**
 * The certificate that this instance's HTTPS port presents. The settings cannot show that, because
 * Liberty generates a missing key store and keeps the previous certificate after a failed reload.
 */
public record ServedCertificate(String issuer, boolean selfSigned, Instant from, Instant until) {
  private static final int TIMEOUT_MS = 3_000;

  /** Returns empty if the handshake fails. It sends no data, so the certificate needs no trust. */
  public static Optional<ServedCertificate> fetch(String listenHost, int port) {
    try (Socket plain = new Socket()) {
      InetAddress host =
          listenHost.equals("*")
              ? InetAddress.getLoopbackAddress()
              : InetAddress.getByName(listenHost);
      plain.connect(new InetSocketAddress(host, port), TIMEOUT_MS);
      plain.setSoTimeout(TIMEOUT_MS);
      SSLSocket socket =
          (SSLSocket)
              new NonValidatingFactory("").createSocket(plain, host.getHostAddress(), port, true);
      X509Certificate leaf = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return Optional.of(
          new ServedCertificate(
              leaf.getIssuerX500Principal().getName(),
              leaf.getIssuerX500Principal().equals(leaf.getSubjectX500Principal()),
              leaf.getNotBefore().toInstant(),
              leaf.getNotAfter().toInstant()));
    } catch (IOException | GeneralSecurityException _) {
      return Optional.empty();
    }
  }
}
