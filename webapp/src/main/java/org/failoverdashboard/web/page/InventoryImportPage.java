package org.failoverdashboard.web.page;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonProcessingException;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.failoverdashboard.alerting.api.ChannelService;
import org.failoverdashboard.regions.api.edits.EditPlan;
import org.failoverdashboard.regions.api.edits.EditPlan.Effect;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryEditor.Options;
import org.failoverdashboard.regions.api.edits.ServerCheck;
import org.failoverdashboard.web.inventory.InventoryRequestHandler;
import org.failoverdashboard.web.table.CsvServerList;
import org.failoverdashboard.web.yaml.ConfigurationDocument;
import org.failoverdashboard.web.yaml.InventoryYaml;
import org.jspecify.annotations.Nullable;

/** Backing bean of the page that previews and imports an inventory document or a server list. */
@Named("importPage")
@RequestScoped
public class InventoryImportPage {
  @Inject private InventoryRequestHandler requestHandler;
  @Inject private InventoryEditor editor;
  @Inject private ChannelService channelService;
  @Inject private SubmittedForm form;
  private @Nullable EditPlan plan;
  private boolean imported;

  public void preview() {
    runImport(true);
  }

  public void write() {
    runImport(false);
    imported = plan != null;
  }

  private void runImport(boolean dryRun) {
    boolean prune = Boolean.TRUE.equals(form.getValues().get("prune"));
    Options options = new Options(dryRun, ServerCheck.IF_RESPONDING);
    String text = requireNonNullElse(form.text("document"), "");
    form.tryEdit(() -> {
      if (CsvServerList.isServerList(text)) {
        CsvServerList serverList = CsvServerList.read(text);
        ConfigurationDocument document =
            ConfigurationDocument.of(serverList.mergeInto(editor.export()), null);
        plan =
            serverList.withLineNumbers(
                () -> requestHandler.apply(document.toEdit(prune, channelService), options));
      } else {
        plan = requestHandler.apply(parseDocument(text).toEdit(prune, channelService), options);
      }
    });
  }

  private static ConfigurationDocument parseDocument(String text) {
    try {
      return InventoryYaml.read(text);
    } catch (JsonProcessingException malformed) {
      throw new IllegalArgumentException(malformed);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Returns the pending or applied changes, or null before the form is submitted. */
  public @Nullable List<InventoryChange> getChanges() {
    return plan == null ? null : plan.changes();
  }

  public List<Effect> getEffects() {
    return plan == null ? List.of() : plan.effects();
  }

  /** Returns how many fields lose their value because the document omits them. */
  public long getResets() {
    return plan == null
        ? 0
        : plan.changes().stream()
            .flatMap(it -> it.changes().stream())
            .filter(InventoryChange.FieldChange::reset)
            .count();
  }

  public boolean isWritten() {
    return imported;
  }
}
