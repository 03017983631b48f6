package org.failoverdashboard.web.log;

import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.AfterDeploymentValidation;
import jakarta.enterprise.inject.spi.BeforeShutdown;
import jakarta.enterprise.inject.spi.Extension;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.eclipse.microprofile.metrics.Counter;
import org.jspecify.annotations.Nullable;

/**
 * Collects the errors that are written to the log.
 *
 * <p>It is a CDI extension because EJB singletons log configuration errors before ordinary beans
 * receive the startup event.
 */
public class ErrorListener implements Extension {
  private static final Logger ROOT_LOGGER = Logger.getLogger("");

  private final ErrorGroups groups = new ErrorGroups();
  private final Handler logHandler = new Lines();
  private @Nullable Counter counter;
  private long pendingErrorCount;

  /** Must write no line itself. */
  private final class Lines extends Handler {
    private final SimpleFormatter formatter = new SimpleFormatter();

    @Override
    public void publish(LogRecord line) {
      if (ErrorGroups.isError(line)) {
        groups.add(line, formatter.formatMessage(line));
        countError();
      }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }

  void installHandler(@Observes AfterDeploymentValidation event) {
    ROOT_LOGGER.addHandler(logHandler);
  }

  void removeHandler(@Observes BeforeShutdown event) {
    ROOT_LOGGER.removeHandler(logHandler);
  }

  /** The last seen first. */
  public List<ErrorGroups.Group> groups() {
    return groups.all();
  }

  /** With those that were written before there were metrics. */
  public synchronized void countBy(Counter errors) {
    errors.inc(pendingErrorCount);
    counter = errors;
  }

  private synchronized void countError() {
    if (counter == null) {
      pendingErrorCount++;
    } else {
      counter.inc();
    }
  }
}
