package org.failoverdashboard.web.page;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonProcessingException;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.ChannelService;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.PreviewOutdatedException;
import org.failoverdashboard.regions.api.edits.EditPlan;
import org.failoverdashboard.regions.api.edits.EditPlan.Effect;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.regions.api.edits.InventoryChange.Action;
import org.failoverdashboard.regions.api.edits.InventoryChange.What;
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
  @Inject private FormActions actions;
  private @Nullable EditPlan plan;
  private List<AlertRoute> routes = List.of();

  public void preview() {
    plan =
        actions.query(() -> runImport(new Options(true, ServerCheck.IF_RESPONDING))).orElse(null);
    form.getValues().put(PreviewDigest.NAME, plan == null ? "" : plan.digest());
  }

  /** An import that deletes something needs a preview and a confirmation. */
  public void write() {
    String shown = form.text(PreviewDigest.NAME);
    if (isPruning()) {
      preview();
      if (plan == null) {
        return;
      }
    }
    actions.change(() -> importAsShown(shown), "/inventory/import");
  }

  private FormResult importAsShown(@Nullable String shown) {
    if (!getDeletions().isEmpty()) {
      form.requireConfirmation();
    }
    // Without a preview, the digest keeps a deletion from joining a plan that had none.
    String expected = shown != null || plan == null ? shown : plan.digest();
    try {
      EditPlan applied = runImport(new Options(false, ServerCheck.IF_RESPONDING, expected));
      return InventoryPage.result(summarize(applied), applied);
    } catch (PreviewOutdatedException _) {
      preview();
      throw new InvalidInputException(
          "",
          "Nothing was imported, because the document or the inventory has changed since the preview. Review the new preview, and import again.");
    }
  }

  private boolean isPruning() {
    return Boolean.TRUE.equals(form.getValues().get("prune"));
  }

  private static String summarize(EditPlan applied) {
    return applied.differences().isEmpty()
        ? "The import changed nothing, because the inventory already matches the document."
        : Stream.of(Action.CREATED, Action.CHANGED, Action.DELETED)
            .filter(action -> !list(applied, action).isEmpty())
            .map(action -> action.word() + " " + list(applied, action))
            .collect(Collectors.joining("; ", "The import ", "."));
  }

  /** Counts the objects by kind, such as {@code 1 cluster, 3 nodes}. */
  private static String list(EditPlan plan, Action action) {
    return plan.changes().stream()
        .filter(change -> change.action() == action)
        .collect(Collectors.groupingBy(InventoryChange::what, TreeMap::new, Collectors.counting()))
        .entrySet()
        .stream()
        .map(it ->
            it.getKey() == What.ROUTES
                ? "the alert routes"
                : it.getValue() + " " + it.getKey().word() + (it.getValue() == 1 ? "" : "s"))
        .collect(Collectors.joining(", "));
  }

  private EditPlan runImport(Options options) {
    boolean prune = isPruning();
    String text = requireNonNullElse(form.text("document"), "");
    if (CsvServerList.isServerList(text)) {
      CsvServerList serverList = CsvServerList.read(text);
      ConfigurationDocument document =
          ConfigurationDocument.of(serverList.mergeInto(editor.export()), null);
      return serverList.withLineNumbers(
          () -> requestHandler.apply(document.toEdit(prune, channelService), options));
    }
    ConfigurationDocument document = parseDocument(text);
    EditPlan planned = requestHandler.apply(document.toEdit(prune, channelService), options);
    routes =
        Stream.ofNullable(document.alerting())
            .flatMap(it -> Stream.ofNullable(it.routes()))
            .flatMap(List::stream)
            .filter(Objects::nonNull)
            .toList();
    return planned;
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

  /** Returns the pending changes, or null without a preview. */
  public @Nullable List<InventoryChange> getChanges() {
    return plan == null ? null : plan.differences();
  }

  /** Counts what the import would delete; empty if it deletes nothing. */
  public String getDeletions() {
    return plan == null ? "" : list(plan, Action.DELETED);
  }

  /** Describes the document's alert routes. */
  public List<String> getRoutes() {
    return routes.stream().map(AlertRoutesPage::describe).toList();
  }

  public List<String> getRouteWarnings() {
    return channelService.routeWarnings(routes);
  }

  /** Formats a field's value, which can be a list or have fields of its own. */
  public String format(@Nullable Object value) {
    String text =
        switch (value) {
          case null -> "";
          case Collection<?> items ->
              items.stream().map(this::format).collect(Collectors.joining("; "));
          case Map<?, ?> fields ->
              fields.entrySet().stream()
                  .filter(it -> it.getValue() != null)
                  .map(it -> it.getKey() + " " + format(it.getValue()))
                  .collect(Collectors.joining(", "));
          default -> value.toString();
        };
    return text.isEmpty() ? "none" : text;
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
}
