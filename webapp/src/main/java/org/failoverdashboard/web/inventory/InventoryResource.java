package org.failoverdashboard.web.inventory;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.alerting.api.AlertingForm;
import org.failoverdashboard.alerting.api.ChannelService;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.regions.api.edits.EditPlan;
import org.failoverdashboard.regions.api.edits.EditPlan.Effect;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryEditor.Options;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.MinimalInventory;
import org.failoverdashboard.regions.api.edits.ServerCheck;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.VisibleRegions;
import org.failoverdashboard.web.table.CsvServerList;
import org.failoverdashboard.web.table.CsvServerListReader;
import org.failoverdashboard.web.yaml.ConfigurationDocument;
import org.failoverdashboard.web.yaml.YamlProvider;
import org.jspecify.annotations.Nullable;

/** REST endpoints to import and export the inventory. */
@Path("/inventory")
@Tag(name = "Inventory")
@ApplicationScoped
public class InventoryResource {
  /** What an import did, or what any edit would do. */
  public record Imported(
      boolean dryRun, List<InventoryChange> changes, List<Effect> effects, String previewDigest) {
    static Imported of(boolean dryRun, EditPlan plan) {
      return new Imported(dryRun, plan.changes(), plan.effects(), plan.digest());
    }
  }

  @Inject private InventoryEditor editor;
  @Inject private InventoryRequestHandler requestHandler;
  @Inject private Caller caller;
  @Inject private VisibleRegions regions;
  @Inject private ChannelService channelService;

  @GET
  @Produces({YamlProvider.YAML + ";qs=1", MediaType.APPLICATION_JSON + ";qs=0.9"})
  @Operation(
      summary = "Export the inventory",
      description =
          "Importing the exported document changes nothing. Passwords are omitted. With"
              + " alerting=true, it also contains the notification channels and routes,"
              + " without addresses and secrets.")
  @APIResponse(responseCode = "200", description = "The inventory as YAML, or as JSON")
  public ConfigurationDocument export(
      @Parameter(description = "Include notification channels and alert routes")
          @QueryParam("alerting")
          @DefaultValue("false")
          boolean alerting,
      @Parameter(description = "Omit default values, roles, pauses and maintenance")
          @QueryParam("minimal")
          @DefaultValue("false")
          boolean minimal) {
    InventoryForm inventory = editor.export().only(caller.visible()::sees, regions::sees);
    return ConfigurationDocument.of(
        minimal ? MinimalInventory.of(inventory) : inventory, alerting ? exportAlerting() : null);
  }

  /** Returns null while the control database is unavailable. Only the inventory is cached. */
  private @Nullable AlertingForm exportAlerting() {
    try {
      AlertingForm alerting = caller.visible().everything() ? channelService.export() : null;
      return alerting == null || (alerting.channels() == null && alerting.routes() == null)
          ? null
          : alerting;
    } catch (ControlDatabaseException unavailable) {
      return null;
    }
  }

  @POST
  @Path("import")
  @Consumes({YamlProvider.YAML, "application/x-yaml", "text/yaml", MediaType.APPLICATION_JSON})
  @Produces(MediaType.APPLICATION_JSON)
  @Operation(
      summary = "Import a full or partial inventory atomically",
      description =
          "Objects that are not in the document are kept, unless prune=true. The import"
              + " is idempotent. It keeps omitted safeguards, and ends no pause or maintenance. A field"
              + " that returns to its default because it is omitted is reported with reset=true."
              + " Send a server list from a spreadsheet as text/csv.")
  @APIResponse(responseCode = "200", description = "The result for each object")
  @APIResponse(responseCode = "409", ref = "Problem")
  @APIResponse(responseCode = "413", ref = "Problem")
  public Imported take(
      @Parameter(description = "Report the changes without applying them")
          @QueryParam("dry_run")
          @DefaultValue("false")
          boolean dryRun,
      @Parameter(description = "Delete objects that are not in the document")
          @QueryParam("prune")
          @DefaultValue("false")
          boolean prune,
      @Parameter(
              description =
                  "true: each new server must respond. false: new servers are not contacted. By default, those that respond are checked")
          @QueryParam("check")
          @Nullable Boolean check,
      @Parameter(description = PreviewDigest.DESCRIPTION) @QueryParam(PreviewDigest.NAME)
          @Nullable String shown,
      ConfigurationDocument document) {
    return importDocument(
        InventoryRequestHandler.requireBody(document),
        prune,
        new Options(dryRun, ServerCheck.of(check), shown));
  }

  @POST
  @Path("import")
  @Consumes({CsvServerListReader.CSV, "text/tab-separated-values"})
  @Produces(MediaType.APPLICATION_JSON)
  @Operation(hidden = true)
  public Imported takeTable(
      @QueryParam("dry_run") @DefaultValue("false") boolean dryRun,
      @QueryParam("prune") @DefaultValue("false") boolean prune,
      @QueryParam("check") @Nullable Boolean check,
      @QueryParam(PreviewDigest.NAME) @Nullable String shown,
      CsvServerList table) {
    InventoryForm form = InventoryRequestHandler.requireBody(table).mergeInto(editor.export());
    return table.withLineNumbers(() ->
        importDocument(
            ConfigurationDocument.of(form, null),
            prune,
            new Options(dryRun, ServerCheck.of(check), shown)));
  }

  private Imported importDocument(ConfigurationDocument document, boolean prune, Options options) {
    return Imported.of(
        options.dryRun(), requestHandler.apply(document.toEdit(prune, channelService), options));
  }
}
