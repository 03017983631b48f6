package org.failoverdashboard.lab.network;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.network.LinkFault.Direction;

/** One connection through a proxy: two pumps, one for each direction. */
record ProxiedConnection(
    Socket client,
    Socket server,
    InputStream fromClient,
    String peer,
    ProxyLinks links,
    Time time) {

  static ProxiedConnection open(
      Socket client, Socket server, boolean identifiesPeer, ProxyLinks links, Time time)
      throws IOException {
    client.setTcpNoDelay(true);
    server.setTcpNoDelay(true);
    if (!identifiesPeer) {
      return new ProxiedConnection(
          client, server, client.getInputStream(), ProxyLinks.UNKNOWN_PEER, links, time);
    }
    BufferedInputStream in = new BufferedInputStream(client.getInputStream(), 1 << 16);
    String peerName = StartupPacket.applicationName(in).orElse(ProxyLinks.UNKNOWN_PEER);
    if (links.effectiveFault(peerName).cut()) {
      throw new IOException("the link of " + peerName + " is cut");
    }
    return new ProxiedConnection(client, server, in, peerName, links, time);
  }

  /** Carries bytes both ways until one side ends. */
  void pump() {
    Thread responseThread = Thread.ofVirtual().start(() -> forward(Direction.FROM_SERVER));
    forward(Direction.TO_SERVER);
    try {
      responseThread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Both sides see a reset. */
  void reset() {
    Sockets.reset(client);
    Sockets.reset(server);
  }

  private void forward(Direction direction) {
    try {
      ByteForwarder byteForwarder =
          switch (direction) {
            case TO_SERVER ->
                new ByteForwarder(
                    fromClient, server.getOutputStream(), peer, direction, links, time);
            case FROM_SERVER ->
                new ByteForwarder(
                    server.getInputStream(),
                    client.getOutputStream(),
                    peer,
                    direction,
                    links,
                    time);
          };
      byteForwarder.run();
      // PostgreSQL never half-closes: the end of one direction is the end of the connection.
      Sockets.close(client);
      Sockets.close(server);
    } catch (IOException e) {
      reset();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      reset();
    }
  }

  /**
   * Reads who connects, without taking anything from the stream. Layout: length, protocol 3.x, then
   * pairs of names and values, each ended by a zero byte (PostgreSQL manual, "Message Formats").
   */
  private static final class StartupPacket {
    private static final int PROTOCOL_MAJOR = 3;
    private static final int MAX_PACKET_LENGTH = 10_000;

    private StartupPacket() {}

    /** The {@code application_name}; empty where none is said or the packet is another one. */
    static Optional<String> applicationName(BufferedInputStream in) throws IOException {
      in.mark(MAX_PACKET_LENGTH + 8);
      try {
        DataInputStream data = new DataInputStream(in);
        int packetLength = data.readInt();
        if (packetLength < 8 || packetLength > MAX_PACKET_LENGTH) {
          return Optional.empty();
        }
        byte[] packetBody = new byte[packetLength - 4];
        data.readFully(packetBody);
        return parseApplicationName(packetBody);
      } finally {
        in.reset();
      }
    }

    private static Optional<String> parseApplicationName(byte[] packetBody) {
      int protocolVersion = ByteBuffer.wrap(packetBody).getInt();
      if (protocolVersion >>> 16 != PROTOCOL_MAJOR) {
        return Optional.empty();
      }
      String[] fields =
          new String(packetBody, 4, packetBody.length - 4, StandardCharsets.UTF_8).split("\0", -1);
      for (int i = 0; i + 1 < fields.length; i += 2) {
        if (fields[i].equals("application_name")) {
          return Optional.of(fields[i + 1]);
        }
      }
      return Optional.empty();
    }
  }
}
