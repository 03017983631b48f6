package org.failoverdashboard.web.audit;

import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.history.api.audit.AuditCursor;
import org.failoverdashboard.history.api.audit.AuditLog;
import org.failoverdashboard.history.api.audit.AuditQuery;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.rest.Csv;
import org.failoverdashboard.web.rest.EventItem;
import org.failoverdashboard.web.rest.Page;
import org.failoverdashboard.web.rest.PageQuery;
import org.failoverdashboard.web.rest.ReplicaReadable;
import org.jspecify.annotations.Nullable;

/** REST endpoints to search and export the audit log. */
@Path("audit")
@Tag(name = "History")
@ReplicaReadable
@ApplicationScoped
public class AuditResource {
  /**
   * Each holds a connection to the control database as long as its reader takes, and what failovers
   * are recorded with comes out of the same pool.
   */
  private static final Semaphore EXPORT_PERMITS = new Semaphore(2);

  @Inject private AuditLog auditLog;
  @Inject private Caller caller;
  @Inject private ObjectMapper jsonMapper;

  @GET
  @Produces(MediaType.APPLICATION_JSON)
  @Operation(summary = "Search the audit log, newest first")
  @APIResponse(responseCode = "200", description = "A page of events")
  public Page<EventItem> page(@BeanParam AuditParameters filter, @BeanParam PageQuery page) {
    AuditQuery query = filter.buildQuery(caller.auditableClusters());
    return page.by(
        AuditCursor::parse,
        (before, limit) -> auditLog.page(query, before, limit),
        AuditCursor::of,
        EventItem::of);
  }

  @GET
  @Path("export")
  @Produces({"text/csv", "application/jsonl", MediaType.APPLICATION_JSON})
  @Operation(
      summary = "Export the audit log, newest first",
      description =
          "The response is streamed. If the connection closes early, the file is incomplete.")
  @APIResponse(responseCode = "200", description = "CSV with a header, or one JSON object per line")
  public Response export(
      @BeanParam AuditParameters filter,
      @Parameter(description = "csv or jsonl") @QueryParam("format") @DefaultValue("csv")
          String format,
      @Parameter(description = Csv.BOM_DESCRIPTION) @QueryParam("bom") @Nullable Boolean bom,
      @Context HttpServletRequest request) {
    AuditQuery query = filter.buildQuery(caller.auditableClusters());
    AuditFormat auditFormat =
        AuditFormat.fromName(format)
            .orElseThrow(
                () -> new InvalidInputException("format", "must be csv or jsonl, was " + format));
    // What cannot be read at all is said before the first byte.
    auditLog.page(query, null, 1);
    String prefix = auditFormat == AuditFormat.CSV ? Csv.byteOrderMark(bom, request) : "";
    StreamingOutput exportOutput = out -> writeExport(query, auditFormat, prefix, out);
    return Response.ok(exportOutput, auditFormat.mediaType())
        .header(
            "Content-Disposition",
            "attachment; filename=\"audit." + auditFormat.formatName() + "\"")
        .build();
  }

  private void writeExport(
      AuditQuery query, AuditFormat auditFormat, String prefix, OutputStream out)
      throws IOException {
    if (!EXPORT_PERMITS.tryAcquire()) {
      throw new WebApplicationException(
          "Too many exports are running. Try again when one has finished.",
          Response.Status.SERVICE_UNAVAILABLE);
    }
    try {
      Writer writer = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
      writer.write(prefix + auditFormat.header());
      auditLog.<IOException>forEach(
          query, event -> writer.write(auditFormat.line(EventItem.of(event), jsonMapper)));
      writer.flush();
    } finally {
      EXPORT_PERMITS.release();
    }
  }

  /** The filters of the audit in an address. Read by hand: a bad value is a 400 that says why. */
  public static class AuditParameters {
    @QueryParam("actor")
    @Parameter(description = "The name of a user or an API key")
    @Nullable String actor;

    @QueryParam("object")
    @Parameter(
        description =
            "The affected object, such as cluster:orders, orders or orders/orders-us-east-1")
    @Nullable String object;

    @QueryParam("from")
    @Parameter(description = "Start time (inclusive) or date, such as 2026-11-24T12:00:00Z")
    @Nullable String from;

    @QueryParam("to")
    @Parameter(description = "End time (exclusive), or the last date to include")
    @Nullable String to;

    @QueryParam("text")
    @Parameter(description = "Words or word prefixes that must all occur in the event")
    @Nullable String text;

    @QueryParam("zone")
    @Parameter(
        description =
            "The time zone of dates and of times without an offset, such as Europe/Berlin."
                + " Default: UTC")
    @Nullable String zone;

    /**
     * @param auditableClusters only of these clusters
     */
    AuditQuery buildQuery(VisibleClusters auditableClusters) {
      return new AuditFilter(actor, object, from, to, text, zone).query(auditableClusters);
    }
  }
}
