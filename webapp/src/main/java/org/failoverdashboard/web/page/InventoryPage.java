package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.failoverdashboard.common.PreviewDigest;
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

  @Inject private InventoryEditor editor;
  @Inject private InventoryRequestHandler requestHandler;
  @Inject private SubmittedForm form;
  @Inject private FormActions actions;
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
  void save(Supplier<InventoryEdit> edit, String result, String next) {
    save(edit, ServerCheck.NONE, result, next);
  }

  /**
   * Applies an edit and redirects, or stays on the page and shows the errors. After a preview
   * button, shows the plan instead.
   */
  void save(Supplier<InventoryEdit> edit, ServerCheck check, String result, String next) {
    if (isPressed("preview")) {
      plan =
          actions
              .query(() -> requestHandler.apply(edit.get(), new Options(true, check)))
              .orElse(null);
      if (plan != null) {
        form.askForSecretsAgain();
      }
    } else {
      actions.change(
          () -> result(result, requestHandler.apply(edit.get(), new Options(false, check))), next);
    }
  }

  /** Deletes a node or cluster. If something would stay on a server, the user sees that first. */
  void delete(String name, InventoryEdit edit, String next) {
    boolean preview = isPressed("preview-delete");
    actions
        .query(() -> {
          if (!preview) {
            form.requireTypedName(name);
          }
          return requestHandler.apply(edit, new Options(true, ServerCheck.NONE));
        })
        .ifPresent(planned -> {
          String shown = form.text(PreviewDigest.NAME);
          boolean seen =
              shown == null ? planned.leftovers().isEmpty() : shown.equals(planned.digest());
          if (seen && !preview) {
            Options options = new Options(false, ServerCheck.NONE, planned.digest());
            actions.change(
                () -> result(name + " was deleted.", requestHandler.apply(edit, options)), next);
          } else {
            plan = planned;
            deletionPlanned = true;
            form.getValues().put(PreviewDigest.NAME, planned.digest());
          }
        });
  }

  /** States what an applied edit means for the servers. */
  static FormResult result(String text, EditPlan applied) {
    return new FormResult(
        text,
        !applied.leftovers().isEmpty(),
        Stream.concat(applied.leftovers().stream(), applied.effects().stream())
            .map(effect -> effect.cluster() + ": " + effect.text())
            .distinct()
            .toList(),
        null);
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
    return SubmittedForm.pressedButton().getId().equals(button);
  }

  /** Returns a request attribute set by {@link ResolvedPage#render}, or an empty string. */
  static String requestAttribute(String attribute) {
    Object parameterValue =
        FacesContext.getCurrentInstance().getExternalContext().getRequestMap().get(attribute);
    return parameterValue == null ? "" : parameterValue.toString();
  }
}
