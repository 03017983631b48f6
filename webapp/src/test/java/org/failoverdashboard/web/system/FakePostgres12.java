package org.failoverdashboard.web.system;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/**
 * A fake PostgreSQL 12 server that implements only the handshake (PostgreSQL manual, 54.2 "Message
 * Flow").
 */
final class FakePostgres12 {
  private static final int SSL_REQUEST = 80877103;

  private FakePostgres12() {}

  static void serve(Socket client) throws IOException {
    DataInputStream in = new DataInputStream(client.getInputStream());
    DataOutputStream out = new DataOutputStream(client.getOutputStream());
    int length = in.readInt();
    int code = in.readInt();
    if (code == SSL_REQUEST) {
      out.writeByte('N');
      length = in.readInt();
      code = in.readInt();
    }
    in.skipNBytes(length - 8L);
    writeMessage(out, 'R', new byte[4]);
    writeParameterStatus(out, "server_version", "12.22");
    writeParameterStatus(out, "server_encoding", "UTF8");
    writeParameterStatus(out, "client_encoding", "UTF8");
    writeParameterStatus(out, "DateStyle", "ISO, MDY");
    writeParameterStatus(out, "integer_datetimes", "on");
    writeParameterStatus(out, "standard_conforming_strings", "on");
    writeMessage(out, 'Z', new byte[] {'I'});
    in.readAllBytes();
  }

  private static void writeParameterStatus(DataOutputStream out, String name, String value)
      throws IOException {
    writeMessage(out, 'S', (name + "\0" + value + "\0").getBytes(StandardCharsets.US_ASCII));
  }

  private static void writeMessage(DataOutputStream out, char type, byte[] body)
      throws IOException {
    out.writeByte(type);
    out.writeInt(4 + body.length);
    out.write(body);
    out.flush();
  }
}
