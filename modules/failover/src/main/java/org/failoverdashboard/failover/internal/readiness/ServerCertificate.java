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
  private static final int SSL_REQUEST_LENGTH = 8;
  private static final int SSL_REQUEST_CODE = 80_877_103;
  private static final int SSL_SUPPORTED = 'S';

  /** Empty where the server offers no encryption. */
  static Optional<ServerCertificate> fetch(Node node, Duration timeout)
      throws IOException, GeneralSecurityException {
    HostPort address = node.address();
    int timeoutMillis = Math.toIntExact(timeout.toMillis());
    try (Socket plainSocket = new Socket()) {
      plainSocket.connect(new InetSocketAddress(address.host(), address.port()), timeoutMillis);
      plainSocket.setSoTimeout(timeoutMillis);
      DataOutputStream requestStream = new DataOutputStream(plainSocket.getOutputStream());
      requestStream.writeInt(SSL_REQUEST_LENGTH);
      requestStream.writeInt(SSL_REQUEST_CODE);
      requestStream.flush();
      if (new DataInputStream(plainSocket.getInputStream()).read() != SSL_SUPPORTED) {
        return Optional.empty();
      }
      return readFromHandshake(plainSocket, node);
    }
  }

  private static Optional<ServerCertificate> readFromHandshake(Socket plainSocket, Node node)
      throws IOException, GeneralSecurityException {
    HostPort address = node.address();
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new AcceptAllTrustManager()}, new SecureRandom());
    try (SSLSocket sslSocket =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(plainSocket, address.host(), address.port(), true)) {
      sslSocket.startHandshake();
      SSLSession session = sslSocket.getSession();
      String host = node.replicationAddress().host();
      return session.getPeerCertificates()[0] instanceof X509Certificate certificate
          ? Optional.of(
              new ServerCertificate(
                  certificate.getNotAfter().toInstant(),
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
