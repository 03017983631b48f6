package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryEditor.Options;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.edits.VersionedForm;
import org.failoverdashboard.web.inventory.InventoryRequestHandler;
import org.failoverdashboard.web.page.PageResolver.ResolvedPage;

/** Backing bean that lists the inventory and applies edits as the signed-in user. */
@Named
@RequestScoped
public class InventoryPage {
  @Inject private InventoryEditor editor;
  @Inject private InventoryRequestHandler requestHandler;
  @Inject private SubmittedForm form;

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

  /** Applies an edit and redirects, or stays on the page and shows the errors. */
  void save(Supplier<InventoryEdit> edit, boolean checkServers, String next) {
    form.submit(() -> requestHandler.apply(edit.get(), new Options(false, checkServers)), next);
  }

  /** Returns a request attribute set by {@link ResolvedPage#render}, or an empty string. */
  static String requestAttribute(String attribute) {
    Object parameterValue =
        FacesContext.getCurrentInstance().getExternalContext().getRequestMap().get(attribute);
    return parameterValue == null ? "" : parameterValue.toString();
  }
}
