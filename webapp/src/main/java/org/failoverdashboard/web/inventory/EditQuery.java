package org.failoverdashboard.web.inventory;

import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.QueryParam;
import java.util.function.Supplier;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.core.api.ResumePreview;
import org.jspecify.annotations.Nullable;

/** The query parameters that every inventory edit accepts. */
public class EditQuery {
  @QueryParam("dry_run")
  @DefaultValue("false")
  @Parameter(description = "Change nothing, and return 200 with the plan, as an import does")
  boolean dryRun;

  @QueryParam(PreviewDigest.NAME)
  @Parameter(description = PreviewDigest.DESCRIPTION)
  @Nullable String shown;

  /** Also accepts the digest of a preview that covers the edit's effect on failovers. */
  EditQuery orMatching(Supplier<ResumePreview> preview) {
    if (shown != null && shown.equals(preview.get().previewDigest())) {
      shown = null;
    }
    return this;
  }
}
