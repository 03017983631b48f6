package org.failoverdashboard.web.page;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.audit.AuditCursor;
import org.failoverdashboard.history.api.audit.AuditLog;
import org.failoverdashboard.history.api.audit.AuditQuery;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.audit.AuditFilter;
import org.jspecify.annotations.Nullable;

/** Backing bean of the audit log page. Filters are read from query parameters. */
@Named
@RequestScoped
public class AuditPage {
  private static final List<String> FILTERS = List.of("actor", "object", "from", "to", "text");
  private static final int ROWS = 100;

  @Inject private AuditLog auditLog;
  @Inject private Caller caller;
  private final Map<String, String> asked = new LinkedHashMap<>();
  private final Map<String, String> wrong = new HashMap<>();
  private final List<RecordedEvent> events = new ArrayList<>();
  private String cursor = "";
  private String next = "";
  private String unavailable = "";

  @PostConstruct
  void begin() {
    Map<String, String> parameters =
        FacesContext.getCurrentInstance().getExternalContext().getRequestParameterMap();
    FILTERS.forEach(name -> asked.put(name, parameters.getOrDefault(name, "").strip()));
    cursor = parameters.getOrDefault("cursor", "");
    try {
      load(filter().query(caller.auditableClusters()), before(cursor));
    } catch (InvalidInputException invalid) {
      invalid.violations().forEach(violation -> wrong.put(violation.field(), violation.reason()));
    } catch (HistoryUnavailableException e) {
      unavailable = String.valueOf(e.getMessage());
    }
  }

  private AuditFilter filter() {
    return new AuditFilter(
        asked.get("actor"),
        asked.get("object"),
        asked.get("from"),
        asked.get("to"),
        asked.get("text"));
  }

  private static @Nullable AuditCursor before(String cursor) {
    try {
      return cursor.isEmpty() ? null : AuditCursor.parse(cursor);
    } catch (IllegalArgumentException e) {
      throw new InvalidInputException(
          "cursor", "The cursor in the URL is invalid. Search again to start from the first page.");
    }
  }

  private void load(AuditQuery query, @Nullable AuditCursor before) {
    List<RecordedEvent> found = auditLog.page(query, before, ROWS + 1);
    events.addAll(found.subList(0, Math.min(ROWS, found.size())));
    if (found.size() > ROWS) {
      next = AuditCursor.of(events.getLast()).toString();
    }
  }

  /** Returns the filter values by name. */
  public Map<String, String> getAsked() {
    return asked;
  }

  /** Returns the validation errors by filter name. */
  public Map<String, String> getWrong() {
    return wrong;
  }

  /** Returns why the audit log is unavailable, or an empty string. */
  public String getUnavailable() {
    return unavailable;
  }

  public List<RecordedEvent> getEvents() {
    return events;
  }

  /** Whether this is not the first page. */
  public boolean isContinued() {
    return !cursor.isEmpty();
  }

  /** Returns the filters as a query string. */
  public String getQuery() {
    return asked.entrySet().stream()
        .filter(filter -> !filter.getValue().isEmpty())
        .map(filter -> filter.getKey() + "=" + encoded(filter.getValue()))
        .collect(Collectors.joining("&"));
  }

  /** Returns the query string of the next page, or an empty string on the last page. */
  public String getOlder() {
    return next.isEmpty() ? "" : (getQuery().isEmpty() ? "" : getQuery() + "&") + "cursor=" + next;
  }

  private static String encoded(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }
}
