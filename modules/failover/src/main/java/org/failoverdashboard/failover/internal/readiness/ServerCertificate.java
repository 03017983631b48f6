package org.failoverdashboard.failover.internal.readiness;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.inventory.Node;
import org.postgresql.ssl.PGjdbcHostnameVerifier;

/**
 * The expiry and host name match of a server's TLS certificate. The driver does not expose the
 * certificate, so it is read in a separate handshake (PostgreSQL manual, 55.2.10 "SSL Session
 * Encryption"). No credentials are sent, so it need not be trusted.
 *
 * @param end the expiry time
 * @param named whether it is valid for the node's replication host
 */
record ServerCertificate(Instant end, boolean named) {
  private static final int REQUEST_LENGTH = 8;
  private static final int ENCRYPTION_BY_TLS = 80_877_103;
  private static final int OFFERED = 'S';

  /** Empty where the server offers no encryption, or shows no certificate now. */
  static Optional<ServerCertificate> of(Node node, Duration timeout) {
    HostPort address = node.address();
    int millis = Math.toIntExact(timeout.toMillis());
    try (Socket plain = new Socket()) {
      plain.connect(new InetSocketAddress(address.host(), address.port()), millis);
      plain.setSoTimeout(millis);
      DataOutputStream request = new DataOutputStream(plain.getOutputStream());
      request.writeInt(REQUEST_LENGTH);
      request.writeInt(ENCRYPTION_BY_TLS);
      request.flush();
      if (new DataInputStream(plain.getInputStream()).read() != OFFERED) {
        return Optional.empty();
      }
      return shown(plain, node);
    } catch (IOException | GeneralSecurityException notShown) {
      return Optional.empty();
    }
  }

  private static Optional<ServerCertificate> shown(Socket plain, Node node)
      throws IOException, GeneralSecurityException {
    HostPort address = node.address();
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new AcceptAllTrustManager()}, new SecureRandom());
    try (SSLSocket encrypted =
        (SSLSocket)
            context.getSocketFactory().createSocket(plain, address.host(), address.port(), true)) {
      encrypted.startHandshake();
      SSLSession session = encrypted.getSession();
      String host = node.replicationAddress().host();
      return session.getPeerCertificates()[0] instanceof X509Certificate own
          ? Optional.of(
              new ServerCertificate(
                  own.getNotAfter().toInstant(),
                  PGjdbcHostnameVerifier.INSTANCE.verify(host, session)))
          : Optional.empty();
    }
  }

  private static final class AcceptAllTrustManager implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
