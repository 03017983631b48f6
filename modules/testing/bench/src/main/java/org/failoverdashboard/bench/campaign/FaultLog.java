package org.failoverdashboard.bench.campaign;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.Evidence.Fault;

/** The faults of all clusters of an installation. They share its members. */
final class FaultLog {
  private final List<Fault> faults = new ArrayList<>();

  /** Records the start of a fault, unless one of its hosts has another. */
  synchronized Optional<Fault> begin(FaultKind kind, List<Host> hosts, long now) {
    if (!hosts.stream().allMatch(this::isFree)) {
      return Optional.empty();
    }
    faults.add(new Fault(kind, hosts.stream().map(Host::name).toList(), now, Evidence.OPEN));
    return Optional.of(faults.getLast());
  }

  synchronized Fault end(Fault fault, long now) {
    Fault ended = new Fault(fault.kind(), fault.hosts(), fault.start(), now);
    faults.set(faults.indexOf(fault), ended);
    return ended;
  }

  synchronized boolean isFree(Host host) {
    return on(host)
        .noneMatch(fault -> fault.end() == Evidence.OPEN && !fault.kind().leavesHostIntact());
  }

  synchronized long lastEnd(Host host) {
    return on(host).mapToLong(Fault::end).max().orElse(0);
  }

  /** The faults on these nodes and on the members. */
  synchronized List<Fault> since(long time, List<Host> nodes) {
    return faults.stream()
        .filter(fault ->
            fault.end() >= time
                && (fault.affectsMember()
                    || nodes.stream().anyMatch(node -> fault.hosts().contains(node.name()))))
        .toList();
  }

  private Stream<Fault> on(Host host) {
    return faults.stream().filter(fault -> fault.hosts().contains(host.name()));
  }
}
