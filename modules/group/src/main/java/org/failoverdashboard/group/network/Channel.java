package org.failoverdashboard.group.network;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.group.domain.GroupException;

/** A TCP connection, with mutual TLS between members. A message is JSON of at most 64 KiB. */
public final class Channel implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
  private static final String TLS_VERSION = "TLSv1.3";

  private final Socket transport;
  private final Socket socket;
  private InputStream input;
  private OutputStream output;

  private Channel(Socket transport, Socket socket) throws IOException {
    this.transport = transport;
    this.socket = socket;
    input = socket.getInputStream();
    output = socket.getOutputStream();
    transport.setTcpNoDelay(true);
    setTimeout(READ_TIMEOUT);
  }

  public static Channel plain(Socket socket) throws IOException {
    return new Channel(socket, socket);
  }

  public static Channel toLoopback(int port) throws IOException {
    return plain(new Socket("127.0.0.1", port));
  }

  /** Sends nothing unless the server proves that it has one of the keys. */
  public static Channel request(
      MemberKeys keys, HostPort address, List<String> serverKeys, Request request, Object argument)
      throws IOException {
    Socket transport = new Socket(java.net.Proxy.NO_PROXY);
    try {
      transport.connect(
          new InetSocketAddress(address.host(), address.port()), (int) CONNECT_TIMEOUT.toMillis());
      Channel channel = new Channel(transport, layerTls(transport, keys, serverKeys::contains));
      channel.write(Json.write(request), Json.write(argument));
      return channel;
    } catch (IOException e) {
      transport.close();
      throw e;
    }
  }

  /** Accepts any key, so that a host can join. The caller must authorize {@link #peerKey}. */
  public static Channel accept(Socket transport, MemberKeys keys) throws IOException {
    SSLSocket socket = layerTls(transport, keys, _ -> true);
    socket.setUseClientMode(false);
    socket.setNeedClientAuth(true);
    Channel channel = new Channel(transport, socket);
    socket.startHandshake();
    return channel;
  }

  /** A context for each connection resumes no session, so keys are always checked. */
  private static SSLSocket layerTls(Socket transport, MemberKeys keys, Predicate<String> trusted)
      throws IOException {
    try {
      SSLContext context = SSLContext.getInstance(TLS_VERSION);
      context.init(new KeyManager[] {keys}, new TrustManager[] {new PinnedKeys(trusted)}, null);
      SSLSocket socket =
          (SSLSocket)
              context
                  .getSocketFactory()
                  .createSocket(
                      transport,
                      transport.getInetAddress().getHostAddress(),
                      transport.getPort(),
                      true);
      socket.setEnabledProtocols(new String[] {TLS_VERSION});
      return socket;
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS 1.3 is not available", e);
    }
  }

  public String peerKey() throws IOException {
    return MemberKeys.fingerprintOf(((SSLSocket) socket).getSession().getPeerCertificates()[0]);
  }

  String peerAddress() {
    return transport.getInetAddress().getHostAddress();
  }

  public void setTimeout(Duration timeout) throws IOException {
    transport.setSoTimeout((int) timeout.toMillis());
  }

  public <T> T read(Class<T> type) throws IOException {
    return Json.read(new DataInputStream(input()).readUTF(), type);
  }

  public void respond(Object value) throws IOException {
    write(Json.write(""), Json.write(value));
  }

  public void refuse(String reason) throws IOException {
    write(Json.write(reason));
  }

  /**
   * @throws GroupException if the peer has refused the request
   */
  public <T> T response(Class<T> type) throws IOException {
    String refusal = read(String.class);
    if (!refusal.isEmpty()) {
      throw new GroupException(refusal);
    }
    return read(type);
  }

  /**
   * Compresses all further data. On a new connection, the time for a WAL segment grows with its
   * size.
   */
  public Channel compressed() {
    input = new InflaterInputStream(input, new Inflater(), Tunnels.BUFFER_BYTES);
    output =
        new DeflaterOutputStream(
            output, new Deflater(Deflater.BEST_SPEED), Tunnels.BUFFER_BYTES, true);
    return this;
  }

  InputStream input() {
    return input;
  }

  OutputStream output() {
    return output;
  }

  private void write(String... messages) throws IOException {
    ByteArrayOutputStream packet = new ByteArrayOutputStream();
    for (String message : messages) {
      new DataOutputStream(packet).writeUTF(message);
    }
    packet.writeTo(output());
  }

  /** Bypasses TLS, whose close waits for a blocked writer. */
  @Override
  public void close() {
    Listener.closeQuietly(transport);
  }
}
