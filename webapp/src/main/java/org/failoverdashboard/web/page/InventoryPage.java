package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryEditor.Options;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.edits.VersionedForm;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.VisibleRegions;
import org.failoverdashboard.web.page.PageResolver.ResolvedPage;

/** Backing bean that lists the inventory and applies edits as the signed-in user. */
@Named
@RequestScoped
public class InventoryPage {
  @Inject private InventoryEditor editor;
  @Inject private Caller caller;
  @Inject private VisibleRegions visibleRegions;
  @Inject private SubmittedForm form;

  public List<RegionForm> getRegions() {
    return editor.regions().stream()
        .map(VersionedForm::form)
        .filter(region -> visibleRegions.sees(String.valueOf(region.code())))
        .toList();
  }

  public List<ClusterForm> getClusters() {
    return editor.clusters().stream()
        .map(VersionedForm::form)
        .filter(cluster -> caller.visible().sees(String.valueOf(cluster.name())))
        .toList();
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

  List<InventoryChange> edit(InventoryEdit edit, Options options) {
    return editor.edit(edit, options, caller.actor());
  }

  /** Applies an edit and redirects, or stays on the page and shows the errors. */
  void save(Supplier<InventoryEdit> edit, boolean checkServers, String next) {
    if (form.tryEdit(() -> edit(edit.get(), new Options(false, checkServers)))) {
      redirect(next);
    }
  }

  /** Redirects to a path within the application. */
  static void redirect(String path) {
    var context = FacesContext.getCurrentInstance().getExternalContext();
    try {
      context.redirect(context.getRequestContextPath() + path);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Returns a request attribute set by {@link ResolvedPage#show}, or an empty string. */
  static String requestAttribute(String attribute) {
    Object value =
        FacesContext.getCurrentInstance().getExternalContext().getRequestMap().get(attribute);
    return value == null ? "" : value.toString();
  }
}
