package org.failoverdashboard.lab.control;

import java.time.Duration;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.lab.network.LinkFault;

/** The fault types that Failover Dashboard can ask the lab to inject. */
enum LabFault {
  /** WAL arrives late. */
  LAG,
  /** Everything is refused. */
  OUTAGE,
  /** Nothing is answered. */
  SILENCE,
  /** An outage that comes and goes. */
  FLAPPING,
  /** The nodes cannot reach each other. Instances and clients still reach all of them. */
  PARTITION,
  /** Packets are delayed in every other second. A proxy cannot drop them. */
  DEGRADATION;

  private static final LinkFault RETRANSMISSION = LinkFault.delayed(Duration.ofMillis(100));
  private static final Duration FLAP_INTERVAL = Duration.ofSeconds(2);

  /**
   * The word as it is sent: {@code lag}.
   *
   * @throws LabException when there is none
   */
  static LabFault parse(String name) {
    for (LabFault fault : values()) {
      if (fault.name().equalsIgnoreCase(name)) {
        return fault;
      }
    }
    throw new LabException("The lab cannot simulate " + name + ".");
  }

  /** Whether the fault also affects instances and clients. */
  boolean affectsClients() {
    return switch (this) {
      case OUTAGE, SILENCE, FLAPPING, DEGRADATION -> true;
      case LAG, PARTITION -> false;
    };
  }

  /** What is wrong with a link after it has lasted so long. */
  LinkFault linkFault(Duration lag, Duration elapsed) {
    return switch (this) {
      case LAG -> LinkFault.lagging(lag);
      case OUTAGE -> LinkFault.CUT;
      case DEGRADATION -> elapsed.toSeconds() % 2 == 0 ? RETRANSMISSION : LinkFault.NONE;
      case SILENCE, PARTITION -> LinkFault.SILENT;
      case FLAPPING -> elapsed.dividedBy(FLAP_INTERVAL) % 2 == 0 ? LinkFault.CUT : LinkFault.NONE;
    };
  }
}
