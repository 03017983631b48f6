package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.util.Locale;
import org.failoverdashboard.history.api.incidents.HistoryReadSource;
import org.failoverdashboard.history.api.incidents.HistoryReadSource.ReadSourceStatus;

/**
 * Builds the page note that says whether data came from the control database's primary or its read
 * replica.
 */
@Named("readFromNote")
@RequestScoped
public class ReadReplicaNote {
  @Inject private HistoryReadSource source;

  /** A sentence; empty where no replica is configured. */
  public String getText() {
    return source.current().map(ReadReplicaNote::describe).orElse("");
  }

  static String describe(ReadSourceStatus readSourceStatus) {
    if (!readSourceStatus.replica()) {
      return "Read from the primary: " + readSourceStatus.why() + ".";
    }
    Duration lag = readSourceStatus.behind();
    String ageText =
        lag == null
            ? "of unknown age"
            : String.format(Locale.ROOT, "at most %.1f s old", lag.toMillis() / 1e3);
    return "Read from the replica, "
        + ageText
        + (readSourceStatus.why().isEmpty() ? "." : ": " + readSourceStatus.why() + ".");
  }
}
