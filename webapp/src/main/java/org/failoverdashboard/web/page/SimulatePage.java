package org.failoverdashboard.web.page;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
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
  private static final String[] FORM_FIELDS = {"fault", "target", "lag_ms", "duration_s", "reason"};

  @Inject private FaultSimulationService simulationService;
  @Inject private SimulationTargets targets;
  @Inject private Caller caller;
  @Inject private SubmittedForm form;
  @Inject private FormActions actions;
  private String errorMessage = "";

  @PostConstruct
  void init() {
    form.fill(
        Map.of(
            "fault",
            requestParameter("fault").orElse(SimulatedFault.LAG.word()),
            "target",
            requestParameter("target").orElse(""),
            "lag_ms",
            "2000",
            "duration_s",
            "60"));
    errorMessage =
        Stream.of(unknownFaultMessage(), unknownTargetMessage())
            .flatMap(Optional::stream)
            .findFirst()
            .orElse("");
  }

  private static Optional<String> requestParameter(String parameter) {
    return Optional.of(InventoryPage.requestParameter(parameter)).filter(it -> !it.isBlank());
  }

  private static Optional<String> unknownFaultMessage() {
    return requestParameter("fault")
        .filter(faultName -> SimulatedFault.of(faultName).isEmpty())
        .map(faultName -> "Unknown fault: " + faultName + ". Choose one below.");
  }

  private Optional<String> unknownTargetMessage() {
    return requestParameter("target")
        .filter(targetName -> !targets.contains(targetName))
        .map(targetName ->
            "There is no " + targetName + " in the inventory. Choose a target below.");
  }

  /** Returns the error for an invalid query parameter, or an empty string. */
  public String getMissing() {
    return errorMessage;
  }

  public List<SelectItem> getFaults() {
    return Stream.of(SimulatedFault.values())
        .map(fault -> new SelectItem(fault.word(), faultLabel(fault)))
        .toList();
  }

  private static String faultLabel(SimulatedFault fault) {
    return switch (fault) {
      case LAG -> "Lag: write-ahead log arrives late";
      case OUTAGE -> "Outage: every connection is refused";
      case SILENCE -> "Unresponsive: connections stay open but get no response";
      case FLAPPING -> "Flapping: an outage that comes and goes every 2 s";
      case DEGRADATION -> "Degradation: some packets arrive late, as after packet loss";
      case PARTITION -> "Partition: nodes cannot reach each other but are still monitored";
    };
  }

  public List<SelectItem> getTargets() {
    return targets.all();
  }

  public void start() {
    actions.change(
        () -> simulationService.start(readForm(), caller.actor()),
        "The simulation has started.",
        "/simulate");
  }

  private SimulationForm readForm() {
    SimulationForm submitted = form.read(SimulationForm.class, FORM_FIELDS);
    @Nullable Long lagMs =
        SimulatedFault.LAG.word().equals(submitted.fault()) ? submitted.lagMs() : null;
    return new SimulationForm(
        submitted.fault(), submitted.target(), lagMs, submitted.durationS(), submitted.reason());
  }
}
