package org.failoverdashboard.web.page;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.Map;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.RegionForm;

/** Backing bean of the form that creates or edits a region. */
@Named("regionPage")
@RequestScoped
public class InventoryRegionPage {
  private static final String[] FORM_FIELDS = {
    "code", "name", "latitude", "longitude", "failure_domain", "tags"
  };

  @Inject private InventoryEditor editor;
  @Inject private InventoryPage inventory;
  @Inject private SubmittedForm form;
  private String regionCode = "";

  @PostConstruct
  void init() {
    regionCode = InventoryPage.requestAttribute("subject");

    editor.regions().stream()
        .filter(versionedForm -> regionCode.equals(versionedForm.form().code()))
        .findFirst()
        .ifPresent(versionedForm -> {
          form.fill(versionedForm.form());
          form.fill(Map.of("version", versionedForm.version()));
        });
  }

  /** Empty for a new region. */
  public String getCode() {
    return regionCode;
  }

  public void save() {
    if (regionCode.isEmpty()) {
      inventory.save(
          () -> new InventoryEdit.CreateRegion(readForm()), "The region was added.", "/inventory");
      return;
    }
    form.getValues().put("code", regionCode);
    inventory.save(
        () -> new InventoryEdit.ReplaceRegion(regionCode, form.version(), readForm()),
        "The region was saved.",
        "/inventory");
  }

  public void delete() {
    inventory.delete(
        regionCode, new InventoryEdit.DeleteRegion(regionCode, form.version()), "/inventory");
  }

  private RegionForm readForm() {
    return form.read(RegionForm.class, FORM_FIELDS);
  }
}
