package org.failoverdashboard.group;

import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Consumer;
import java.util.logging.FileHandler;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;

/** Sends the group's messages to the console, and those of Ratis to a rotating file. */
public final class GroupLog {
  private static final int FILE_BYTES = 5 << 20;

  /** The references keep the loggers from being garbage collected. */
  private static final Logger GROUP = Logger.getLogger(GroupLog.class.getPackageName());

  private static final Logger RATIS = Logger.getLogger("org.apache.ratis");

  private GroupLog() {}

  public static void configure(GroupFiles files, Consumer<String> console) throws IOException {
    FileHandler file =
        new FileHandler(
            files.root().toString().replace("%", "%%") + "/raft.%g.log", FILE_BYTES, 2, true);
    file.setFormatter(new SimpleFormatter());
    for (Logger logger : List.of(GROUP, RATIS)) {
      Stream.of(logger.getHandlers()).forEach(logger::removeHandler);
    }
    RATIS.setUseParentHandlers(false);
    RATIS.addHandler(file);
    GROUP.setUseParentHandlers(false);
    GROUP.addHandler(
        new Handler() {
          @Override
          public void publish(LogRecord entry) {
            console.accept(
                entry.getInstant().truncatedTo(ChronoUnit.MILLIS)
                    + (entry.getLevel().equals(Level.INFO) ? " " : " WARNING: ")
                    + file.getFormatter().formatMessage(entry));
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        });
  }
}
