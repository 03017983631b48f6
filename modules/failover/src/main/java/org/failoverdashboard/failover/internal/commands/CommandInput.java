package org.failoverdashboard.failover.internal.commands;

import java.io.IOException;
import java.io.OutputStream;

/** The standard input of a command. */
@FunctionalInterface
public interface CommandInput {
  CommandInput NONE = OutputStream::close;

  /** Receives the stream when the command has started. Must not block. */
  void connect(OutputStream input) throws IOException;
}
