package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.util.Locale;
import org.failoverdashboard.history.api.incidents.ReportSource;
import org.failoverdashboard.history.api.incidents.ReportSource.Place;

/**
 * Builds the page note that says whether data came from the control database's primary or its read
 * replica.
 */
@Named("readFromNote")
@RequestScoped
public class ReadFromNote {
  @Inject private ReportSource source;

  /** A sentence; empty where no replica is configured. */
  public String getText() {
    return source.place().map(ReadFromNote::told).orElse("");
  }

  static String told(Place place) {
    if (!place.replica()) {
      return "Read from the primary: " + place.why() + ".";
    }
    Duration behind = place.behind();
    String age =
        behind == null
            ? "of unknown age"
            : String.format(Locale.ROOT, "at most %.1f s old", behind.toMillis() / 1e3);
    return "Read from the replica, "
        + age
        + (place.why().isEmpty() ? "." : ": " + place.why() + ".");
  }
}
