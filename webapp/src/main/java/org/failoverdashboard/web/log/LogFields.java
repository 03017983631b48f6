package org.failoverdashboard.web.log;

import com.ibm.websphere.logging.hpel.LogRecordContext;
import java.util.HashMap;
import java.util.Map;

/**
 * Adds context fields such as {@code ext_request} and {@code ext_cluster} to JSON log records.
 * Plain-text logs omit them (Open Liberty, "LogRecordContext").
 */
public final class LogFields {
  /** A piece of work. */
  @FunctionalInterface
  public interface Work<X extends Throwable> {
    void run() throws X;
  }

  private LogFields() {}

  /** Whatever this thread writes meanwhile has these fields; afterwards it has those of before. */
  public static <X extends Throwable> void during(Map<String, String> fields, Work<X> work)
      throws X {
    Map<String, String> previousFields = new HashMap<>();
    LogRecordContext.getExtensions(previousFields);
    fields.forEach(LogRecordContext::addExtension);
    try {
      work.run();
    } finally {
      fields.keySet().forEach(LogRecordContext::removeExtension);
      previousFields.keySet().retainAll(fields.keySet());
      previousFields.forEach(LogRecordContext::addExtension);
    }
  }
}
