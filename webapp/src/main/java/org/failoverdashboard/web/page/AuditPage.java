package org.failoverdashboard.web.page;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
  private static final List<String> FILTER_NAMES =
      List.of("actor", "object", "from", "to", "text", "zone");
  private static final int PAGE_SIZE = 100;

  @Inject private AuditLog auditLog;
  @Inject private Caller caller;
  @Inject private HttpServletRequest request;
  private final Map<String, String> filterValues = new LinkedHashMap<>();
  private final Map<String, String> errors = new HashMap<>();
  private final List<RecordedEvent> events = new ArrayList<>();
  private String cursor = "";
  private String next = "";
  private String unavailableMessage = "";

  @PostConstruct
  void init() {
    FILTER_NAMES.forEach(name -> filterValues.put(name, parameter(name).strip()));
    cursor = parameter("cursor");
    try {
      loadEvents(buildFilter().query(caller.auditableClusters()), parseCursor(cursor));
    } catch (InvalidInputException invalid) {
      invalid.violations().forEach(violation -> errors.put(violation.field(), violation.reason()));
    } catch (HistoryUnavailableException e) {
      unavailableMessage = String.valueOf(e.getMessage());
    }
  }

  private String parameter(String name) {
    return Objects.requireNonNullElse(request.getParameter(name), "");
  }

  private AuditFilter buildFilter() {
    return new AuditFilter(
        filterValues.get("actor"),
        filterValues.get("object"),
        filterValues.get("from"),
        filterValues.get("to"),
        filterValues.get("text"),
        filterValues.get("zone"));
  }

  private static @Nullable AuditCursor parseCursor(String cursor) {
    try {
      return cursor.isEmpty() ? null : AuditCursor.parse(cursor);
    } catch (IllegalArgumentException e) {
      throw new InvalidInputException(
          "cursor", "The cursor in the URL is invalid. Search again to start from the first page.");
    }
  }

  private void loadEvents(AuditQuery query, @Nullable AuditCursor before) {
    List<RecordedEvent> page = auditLog.page(query, before, PAGE_SIZE + 1);
    events.addAll(page.subList(0, Math.min(PAGE_SIZE, page.size())));
    if (page.size() > PAGE_SIZE) {
      next = AuditCursor.of(events.getLast()).toString();
    }
  }

  /** Returns the path of the export. It is empty for an invalid filter, which the page explains. */
  public Optional<String> exportPath(String format) {
    return errors.isEmpty() && unavailableMessage.isEmpty()
        ? Optional.of(
            "/api/v1/audit/export?format="
                + urlEncode(format)
                + (getQuery().isEmpty() ? "" : "&" + getQuery()))
        : Optional.empty();
  }

  /** Returns the filter values by name. */
  public Map<String, String> getAsked() {
    return filterValues;
  }

  /** Returns the validation errors by filter name. */
  public Map<String, String> getWrong() {
    return errors;
  }

  /** Returns why the audit log is unavailable, or an empty string. */
  public String getUnavailable() {
    return unavailableMessage;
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
    return filterValues.entrySet().stream()
        .filter(filter -> !filter.getValue().isEmpty())
        .map(filter -> filter.getKey() + "=" + urlEncode(filter.getValue()))
        .collect(Collectors.joining("&"));
  }

  /** Returns the query string of the next page, or an empty string on the last page. */
  public String getOlder() {
    return next.isEmpty() ? "" : (getQuery().isEmpty() ? "" : getQuery() + "&") + "cursor=" + next;
  }

  private static String urlEncode(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }
}
