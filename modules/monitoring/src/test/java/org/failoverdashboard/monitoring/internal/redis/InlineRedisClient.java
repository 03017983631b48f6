package org.failoverdashboard.monitoring.internal.redis;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A minimal Redis client for tests, using inline commands and RESP 2. */
record InlineRedisClient(int port, String password) {

  /** Runs a command and returns the reply, one value per line. */
  String run(String command) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(5_000);
      InputStream in = new BufferedInputStream(socket.getInputStream());
      if (!password.isEmpty()) {
        send(socket, in, "AUTH " + password);
      }
      return String.join("\n", send(socket, in, command));
    } catch (IOException e) {
      throw new UncheckedIOException("telling Redis " + command, e);
    }
  }

  private static List<String> send(Socket socket, InputStream in, String command)
      throws IOException {
    socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.US_ASCII));
    List<String> values = new ArrayList<>();
    readReply(in, values);
    return values;
  }

  private static void readReply(InputStream in, List<String> values) throws IOException {
    String line = readLine(in);
    String payload = line.substring(1);
    switch (line.charAt(0)) {
      case '*' -> {
        for (int i = 0; i < Integer.parseInt(payload); i++) {
          readReply(in, values);
        }
      }
      case '$' -> {
        int length = Integer.parseInt(payload);
        if (length >= 0) {
          values.add(new String(in.readNBytes(length), StandardCharsets.UTF_8));
          in.skipNBytes(2);
        }
      }
      default -> values.add(payload);
    }
  }

  private static String readLine(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\r'; next = in.read()) {
      if (next < 0) {
        throw new IOException("Redis ended the connection");
      }
      line.append((char) next);
    }
    in.skipNBytes(1);
    return line.toString();
  }
}
