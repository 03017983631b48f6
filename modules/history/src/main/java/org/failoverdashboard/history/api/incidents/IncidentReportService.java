package org.failoverdashboard.history.api.incidents;

import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.history.api.HistoryUnavailableException;

/** Builds incident reports on demand from the event store. */
public interface IncidentReportService {
  /**
   * @return empty when there is no such incident
   * @throws HistoryUnavailableException when the control database does not answer
   */
  Optional<IncidentReport> report(UUID incident);
}
