package org.failoverdashboard.web.page;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.context.FacesContext;
import jakarta.faces.model.SelectItem;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService;
import org.failoverdashboard.monitoring.api.simulation.SimulatedFault;
import org.failoverdashboard.monitoring.api.simulation.SimulationForm;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** Backing bean of the fault simulation form. It shares its validation with the REST API. */
@Named
@RequestScoped
public class SimulatePage {
  private static final String[] FIELDS = {"fault", "target", "lag_ms", "duration_s", "reason"};

  @Inject private FaultSimulationService simulationService;
  @Inject private SimulationTargets targets;
  @Inject private Caller caller;
  @Inject private SubmittedForm form;
  private String missing = "";

  @PostConstruct
  void begin() {
    if (FacesContext.getCurrentInstance().isPostback()) {
      return;
    }
    Map<String, Object> values = form.getValues();
    values.put("fault", asked("fault").orElse(SimulatedFault.LAG.word()));
    values.put("target", asked("target").orElse(""));
    values.put("lag_ms", "2000");
    values.put("duration_s", "60");
    missing =
        Stream.of(unknownFault(), unknownTarget()).flatMap(Optional::stream).findFirst().orElse("");
  }

  private static Optional<String> asked(String parameter) {
    String value =
        FacesContext.getCurrentInstance()
            .getExternalContext()
            .getRequestParameterMap()
            .get(parameter);
    return Optional.ofNullable(value).filter(it -> !it.isBlank());
  }

  private static Optional<String> unknownFault() {
    return asked("fault")
        .filter(word -> SimulatedFault.of(word).isEmpty())
        .map(word -> "Unknown fault: " + word + ". Choose one below.");
  }

  private Optional<String> unknownTarget() {
    return asked("target")
        .filter(word -> !targets.contains(word))
        .map(word -> "There is no " + word + " in the inventory. Choose a target below.");
  }

  /** Returns the error for an invalid query parameter, or an empty string. */
  public String getMissing() {
    return missing;
  }

  public List<SelectItem> getFaults() {
    return Stream.of(SimulatedFault.values())
        .map(fault -> new SelectItem(fault.word(), words(fault)))
        .toList();
  }

  private static String words(SimulatedFault fault) {
    return switch (fault) {
      case LAG -> "Lag: write-ahead log arrives late";
      case OUTAGE -> "Outage: every connection is refused";
      case SILENCE -> "Unresponsive: connections stay open but get no response";
      case FLAPPING -> "Flapping: an outage that comes and goes every 2 s";
      case PARTITION -> "Partition: nodes cannot reach each other but are still monitored";
    };
  }

  public List<SelectItem> getTargets() {
    return targets.all();
  }

  public void start() {
    if (form.tryEdit(() -> simulationService.start(read(), caller.actor()))) {
      InventoryPage.redirect("/simulate");
    }
  }

  private SimulationForm read() {
    SimulationForm read = form.read(SimulationForm.class, FIELDS);
    @Nullable Long lag = SimulatedFault.LAG.word().equals(read.fault()) ? read.lagMs() : null;
    return new SimulationForm(read.fault(), read.target(), lag, read.durationS(), read.reason());
  }
}
