package org.failoverdashboard.web.access;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** Sends the running program bytes that no decent client would. */
final class RawConnection implements AutoCloseable {
  private static final int TIMEOUT_MS = 10_000;

  private final Socket socket;

  RawConnection(URI serverUri) throws IOException {
    socket = new Socket(serverUri.getHost(), serverUri.getPort());
    socket.setSoTimeout(TIMEOUT_MS);
  }

  /** Lines are ended as HTTP wants it; an empty one ends the headers. */
  RawConnection send(String... lines) throws IOException {
    return send((String.join("\r\n", lines) + "\r\n").getBytes(StandardCharsets.UTF_8));
  }

  /**
   * @throws IOException when the program takes no more
   */
  RawConnection send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
    return this;
  }

  /** The status of the answer; its first line where that is none. */
  int readStatus() throws IOException {
    String line =
        new BufferedReader(
                new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1))
            .readLine();
    return Integer.parseInt(line.split(" ", -1)[1]);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
