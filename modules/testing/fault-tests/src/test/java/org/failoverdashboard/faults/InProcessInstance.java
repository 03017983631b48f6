package org.failoverdashboard.faults;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;

/** An in-process instance with its network, clocks and emitted events. */
final class InProcessInstance implements AutoCloseable {
  private final InstanceNetwork network;
  private final ShiftedTime time = new ShiftedTime();
  private final List<DomainEvent> events = new CopyOnWriteArrayList<>();
  private final LabInstance labInstance;

  InProcessInstance(LabInstanceSettings settings, InstanceNetwork network) {
    this.network = network;
    this.labInstance = new LabInstance(settings, time, events::add).start();
  }

  String name() {
    return labInstance.name();
  }

  InstanceNetwork network() {
    return network;
  }

  ShiftedTime time() {
    return time;
  }

  LabInstance instance() {
    return labInstance;
  }

  boolean seesCluster() {
    return labInstance.seesCluster(FaultLab.CLUSTER);
  }

  ClusterView view() {
    return labInstance.view(FaultLab.CLUSTER);
  }

  Diagnosis diagnosis() {
    return view().diagnosis();
  }

  Diagnosis.Kind diagnosisKind() {
    return diagnosis().kind();
  }

  List<EmittedEvent> emittedEvents() {
    return events.stream().map(EmittedEvent::from).toList();
  }

  List<DomainEvent> events() {
    return events;
  }

  void clearEvents() {
    events.clear();
  }

  @Override
  public void close() {
    labInstance.close();
    network.close();
  }
}
