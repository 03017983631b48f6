package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.EditPlan;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryEditor.Options;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.edits.ServerCheck;
import org.failoverdashboard.regions.api.edits.VersionedForm;
import org.failoverdashboard.web.inventory.InventoryRequestHandler;
import org.failoverdashboard.web.page.PageResolver.ResolvedPage;
import org.jspecify.annotations.Nullable;

/** Backing bean that lists the inventory and applies edits as the signed-in user. */
@Named
@RequestScoped
public class InventoryPage {
  private static final String PLAN_SHOWN = "plan_shown";

  @Inject private InventoryEditor editor;
  @Inject private InventoryRequestHandler requestHandler;
  @Inject private SubmittedForm form;
  private @Nullable EditPlan plan;
  private boolean deletionPlanned;

  public List<RegionForm> getRegions() {
    return requestHandler.visibleRegions();
  }

  public List<ClusterForm> getClusters() {
    return requestHandler.visibleClusters();
  }

  Optional<VersionedForm<ClusterForm>> cluster(String name) {
    return editor.clusters().stream().filter(it -> name.equals(it.form().name())).findFirst();
  }

  /** Returns a query or form parameter, or an empty string. */
  static String requestParameter(String name) {
    return FacesContext.getCurrentInstance()
        .getExternalContext()
        .getRequestParameterMap()
        .getOrDefault(name, "");
  }

  /** Like the other form, for an edit that adds no node. */
  void save(Supplier<InventoryEdit> edit, String next) {
    save(edit, ServerCheck.NONE, next);
  }

  /**
   * Applies an edit and redirects, or stays on the page and shows the errors. After a preview
   * button, shows the plan instead.
   */
  void save(Supplier<InventoryEdit> edit, ServerCheck check, String next) {
    if (isPressed("preview")) {
      plan = dryRun(edit, check);
    } else {
      form.submit(() -> requestHandler.apply(edit.get(), new Options(false, check)), next);
    }
  }

  /** Deletes a node or cluster. If something would stay on a server, the user sees that first. */
  void delete(String name, Supplier<InventoryEdit> edit, String next) {
    boolean preview = isPressed("preview-delete");
    if (!preview && !form.confirmsDeletion(name)) {
      return;
    }
    if (preview || form.text(PLAN_SHOWN) == null) {
      EditPlan planned = dryRun(edit, ServerCheck.NONE);
      if (planned == null) {
        return;
      }
      if (preview || !planned.leftovers().isEmpty()) {
        plan = planned;
        deletionPlanned = true;
        form.getValues().put(PLAN_SHOWN, true);
        return;
      }
    }
    save(edit, next);
  }

  /** Returns null, and shows the errors, if the edit would be refused. */
  private @Nullable EditPlan dryRun(Supplier<InventoryEdit> edit, ServerCheck check) {
    AtomicReference<@Nullable EditPlan> planned = new AtomicReference<>();
    form.tryEdit(() -> planned.set(requestHandler.apply(edit.get(), new Options(true, check))));
    return planned.get();
  }

  /** Returns the plan to show; null unless this request was a preview. */
  public @Nullable EditPlan getPlan() {
    return plan;
  }

  public boolean isDeletionPlanned() {
    return deletionPlanned;
  }

  /** Converts the checkbox "Save only if the server responds". */
  static ServerCheck serverCheck(boolean required) {
    return required ? ServerCheck.REQUIRED : ServerCheck.IF_RESPONDING;
  }

  private static boolean isPressed(String button) {
    return FacesContext.getCurrentInstance()
        .getExternalContext()
        .getRequestParameterMap()
        .containsKey("form:" + button);
  }

  /** Returns a request attribute set by {@link ResolvedPage#render}, or an empty string. */
  static String requestAttribute(String attribute) {
    Object parameterValue =
        FacesContext.getCurrentInstance().getExternalContext().getRequestMap().get(attribute);
    return parameterValue == null ? "" : parameterValue.toString();
  }
}
