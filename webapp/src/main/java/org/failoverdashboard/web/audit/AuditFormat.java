package org.failoverdashboard.web.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Arrays;
import java.util.Optional;
import org.failoverdashboard.web.rest.Csv;
import org.failoverdashboard.web.rest.EventItem;

/** The file formats of an audit export. */
enum AuditFormat {
  /** RFC 4180, with a header. */
  CSV(
      "csv",
      "text/csv; charset=utf-8",
      "at,position,actor_kind,actor,stream,type,reason,payload\r\n") {
    @Override
    String line(EventItem event, ObjectMapper json) throws JsonProcessingException {
      return Csv.cells(
              event.at().toString(),
              Long.toString(event.position()),
              event.actor().kind(),
              event.actor().name(),
              event.stream(),
              event.type(),
              event.reason(),
              json.writeValueAsString(event.payload()))
          + "\r\n";
    }
  },
  /** One event per line, in its REST representation. */
  JSONL("jsonl", "application/jsonl", "") {
    @Override
    String line(EventItem event, ObjectMapper json) throws JsonProcessingException {
      return json.writeValueAsString(event) + "\n";
    }
  };

  private final String formatName;
  private final String mediaType;
  private final String header;

  AuditFormat(String formatName, String mediaType, String header) {
    this.formatName = formatName;
    this.mediaType = mediaType;
    this.header = header;
  }

  static Optional<AuditFormat> fromName(String formatName) {
    return Arrays.stream(values())
        .filter(format -> format.formatName.equals(formatName))
        .findFirst();
  }

  String formatName() {
    return formatName;
  }

  String mediaType() {
    return mediaType;
  }

  /** What comes before the first event. */
  String header() {
    return header;
  }

  abstract String line(EventItem event, ObjectMapper json) throws JsonProcessingException;
}
