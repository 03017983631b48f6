package org.failoverdashboard.web.inventory;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.function.Supplier;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.EditPlan;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryEditor.Options;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.edits.ServerCheck;
import org.failoverdashboard.regions.api.edits.VersionedForm;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.VisibleRegions;
import org.jspecify.annotations.Nullable;

/** Applies inventory edits on behalf of the caller and looks up stored objects. */
@ApplicationScoped
public class InventoryRequestHandler {
  @Inject private InventoryEditor editor;
  @Inject private Caller caller;
  @Inject private VisibleRegions regions;

  public List<RegionForm> visibleRegions() {
    return editor.regions().stream()
        .map(VersionedForm::form)
        .filter(region -> regions.sees(String.valueOf(region.code())))
        .toList();
  }

  public List<ClusterForm> visibleClusters() {
    return editor.clusters().stream()
        .map(VersionedForm::form)
        .filter(cluster -> caller.visible().sees(String.valueOf(cluster.name())))
        .toList();
  }

  public EditPlan apply(InventoryEdit edit, Options options) {
    return editor.edit(edit, options, caller.actor());
  }

  /** Like the other form, for an edit that adds no node. */
  Response respond(InventoryEdit edit, EditQuery query, Supplier<Response> saved) {
    return respond(edit, query, false, saved);
  }

  /**
   * Returns the plan for a dry run, and otherwise saves the edit.
   *
   * @param check whether the servers of new nodes must respond; otherwise they are not contacted
   */
  Response respond(InventoryEdit edit, EditQuery query, boolean check, Supplier<Response> saved) {
    EditPlan plan = apply(edit, new Options(query.dryRun, ServerCheck.of(check), query.shown));
    return query.dryRun
        ? Response.ok(InventoryResource.Imported.of(true, plan)).build()
        : saved.get();
  }

  VersionedForm<RegionForm> region(String code) {
    return editor.regions().stream()
        .filter(versionedForm -> code.equals(versionedForm.form().code()))
        .findFirst()
        .orElseThrow(() -> regionNotFound(code));
  }

  static NotFoundException regionNotFound(String code) {
    return new NotFoundException("There is no region " + code + ".");
  }

  VersionedForm<ClusterForm> cluster(String name) {
    return editor.clusters().stream()
        .filter(versionedForm -> name.equals(versionedForm.form().name()))
        .findFirst()
        .orElseThrow(() -> new NotFoundException("There is no cluster " + name + "."));
  }

  VersionedForm<NodeForm> node(String clusterName, String name) {
    VersionedForm<ClusterForm> cluster = cluster(clusterName);
    return nodes(cluster.form()).stream()
        .filter(node -> name.equals(node.name()))
        .findFirst()
        .map(node -> new VersionedForm<>(node, cluster.version()))
        .orElseThrow(
            () -> new NotFoundException("Cluster " + clusterName + " has no node " + name + "."));
  }

  static List<NodeForm> nodes(ClusterForm cluster) {
    return cluster.nodes() == null ? List.of() : cluster.nodes();
  }

  /** A body may be missing, or be the JSON null: both reach a resource as null. */
  static <T> T requireBody(@Nullable T body) {
    if (body == null) {
      throw new InvalidInputException("", "The request has no body. Send the object to store.");
    }
    return body;
  }
}
