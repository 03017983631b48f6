package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.List;
import org.failoverdashboard.alerting.api.AlertService;

/** Backing bean of the page that lists and silences alerts. */
@Named
@RequestScoped
public class AlertListPage {
  @Inject private AlertService alertService;

  public List<String> getKinds() {
    return alertService.kinds();
  }
}
