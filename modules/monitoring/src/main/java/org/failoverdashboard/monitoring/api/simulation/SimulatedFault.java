package org.failoverdashboard.monitoring.api.simulation;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The kinds of fault that can be simulated. */
public enum SimulatedFault {
  /** Write-ahead log arrives late. */
  LAG,
  /** Every connection is refused or reset. */
  OUTAGE,
  /** Connections stay open but get no response. */
  SILENCE,
  /** An outage that comes and goes every two seconds. */
  FLAPPING,
  /** The nodes cannot reach each other, but monitoring and clients reach all of them. */
  PARTITION,
  /** Some packets arrive late, as after packet loss. */
  DEGRADATION;

  /** Returns the name used by the REST API, the pages and the lab, such as {@code lag}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<SimulatedFault> of(String name) {
    return Stream.of(values()).filter(fault -> fault.word().equals(name)).findFirst();
  }
}
