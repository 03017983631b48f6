package org.failoverdashboard.web.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.ForbiddenException;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.BufferedWriter;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.util.List;
import java.util.UUID;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.failover.api.LostRows;
import org.failoverdashboard.failover.api.LostRowsSql;
import org.failoverdashboard.failover.api.LostTransactionReport;
import org.failoverdashboard.failover.api.LostTransactionService;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.history.api.incidents.UnknownIncidentException;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** REST endpoints for the transactions and rows that a failover lost. */
@Path("incidents")
@Tag(name = "History")
@ApplicationScoped
public class LostTransactionsResource {
  /** One report for each former primary of an incident. */
  public record LostTransactionReports(List<LostTransactionReport> items) {}

  @Inject private IncidentService incidents;
  @Inject private LostTransactionService lostTransactions;
  @Inject private Caller caller;

  @GET
  @Path("{id}/lost-transactions")
  @Produces(MediaType.APPLICATION_JSON)
  @Operation(
      summary = "List the transactions that a failover lost",
      description =
          "Lists up to 10,000 commits of the former primary that the new primary lacks. There is"
              + " no report until rejoin.sh has run on the former primary, so an empty list does"
              + " not mean that nothing was lost.")
  @APIResponse(responseCode = "200", description = "One report for each former primary")
  public LostTransactionReports lostTransactions(@PathParam("id") String id) {
    return new LostTransactionReports(lostTransactions.reports(visibleIncident(id).id()));
  }

  @GET
  @Path("{id}/lost-rows/{table}")
  @Produces({"text/csv", "application/sql", MediaType.APPLICATION_JSON})
  @Operation(
      summary = "Download the lost rows of a table",
      description =
          "Requires the admin role on the cluster. Every download is recorded in the audit log."
              + " Rows expire after 30 days.")
  @APIResponse(responseCode = "200", description = "CSV with a header, or INSERT statements")
  public Response lostRows(
      @PathParam("id") String id,
      @Parameter(description = "A table's id in the lost-transactions report") @PathParam("table")
          String table,
      @Parameter(description = "csv or sql") @QueryParam("format") @DefaultValue("csv")
          String format,
      @Parameter(description = Csv.BOM_DESCRIPTION) @QueryParam("bom") @Nullable Boolean bom,
      @Context HttpServletRequest request) {
    boolean csvRequested = format.equals("csv");
    if (!csvRequested && !format.equals("sql")) {
      throw new InvalidInputException("format", "must be csv or sql, was " + format);
    }
    Incident incident = visibleIncident(id);
    if (!caller.administeredClusters().sees(incident.cluster())) {
      throw new ForbiddenException(
          "Downloading lost rows requires the admin role on " + incident.cluster() + ".");
    }
    LostRows rows =
        lostTransactions
            .download(incident.id(), table, caller.actor())
            .orElseThrow(() ->
                new NotFoundException(
                    "No rows are stored for this table. Use the id of a table with rows in the lost-transactions report."));
    String byteOrderMark = Csv.byteOrderMark(bom, request);
    StreamingOutput file =
        out -> {
          Writer writer = new BufferedWriter(new OutputStreamWriter(out, UTF_8));
          if (csvRequested) {
            writer.write(byteOrderMark);
            LostRowsFile.writeCsv(rows, writer);
          } else {
            writer.write(LostRowsSql.script(rows));
          }
          writer.flush();
        };
    String fileName = LostRowsFile.fileName(rows, format);
    return Response.ok(file, (csvRequested ? "text/csv" : "application/sql") + "; charset=utf-8")
        .header("Content-Disposition", "attachment; filename=\"" + fileName + "\"")
        .build();
  }

  private Incident visibleIncident(String id) {
    UUID incidentId = PathIds.uuid("id", "an incident's", id);
    return incidents
        .incident(incidentId)
        .filter(candidate -> caller.visible().sees(candidate.cluster()))
        .orElseThrow(() -> new UnknownIncidentException(incidentId));
  }
}
