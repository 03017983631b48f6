package org.failoverdashboard.failover.internal.servers;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.failover.internal.commands.CommandInput;
import org.jspecify.annotations.Nullable;

/**
 * The dialog with {@code rejoin.sh --require prepared-stop}, over its standard input and output.
 */
final class PreparedStopSession implements RejoinAction.PreparedStop, CommandInput {
  private static final String READY_LINE = "rejoin: ready to stop\n";

  private String outputTail = "";
  private volatile @Nullable OutputStream input;
  private volatile boolean ready;
  private volatile boolean stopRequested;
  private volatile boolean canceled;

  @Override
  public void connect(OutputStream stream) {
    input = stream;
  }

  /** Called by the command's thread only. */
  void onOutput(byte[] chunk) {
    String text = outputTail + new String(chunk, StandardCharsets.ISO_8859_1);
    if (text.contains(READY_LINE)) {
      ready = true;
    }
    outputTail = text.substring(Math.max(0, text.length() - READY_LINE.length()));
  }

  /**
   * A script that may have stopped the server must not be killed, because it has to start it again.
   */
  boolean shouldContinue() {
    return stopRequested || !canceled;
  }

  @Override
  public boolean isReady() {
    return ready;
  }

  @Override
  public void stop() {
    stopRequested = true;
    send("stop\n");
  }

  @Override
  public void cancel() {
    send("cancel\n");
    canceled = true;
  }

  private void send(String line) {
    OutputStream stream = input;
    if (stream == null) {
      return;
    }
    try {
      stream.write(line.getBytes(StandardCharsets.US_ASCII));
      stream.flush();
    } catch (IOException _) {
      // The command has ended, and its result has the cause.
    }
  }
}
