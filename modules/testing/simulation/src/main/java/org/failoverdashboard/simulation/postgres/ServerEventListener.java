package org.failoverdashboard.simulation.postgres;

/** Receives events from simulated servers for invariant checking. */
public interface ServerEventListener {
  WalRecord newRow(SimulatedServer server, String label);

  /**
   * A commit was acknowledged to a client, who may rely on it.
   *
   * @param index where in the log it stands
   */
  void acknowledged(SimulatedServer server, WalRecord walRecord, int index);

  void promotionBegins(SimulatedServer server, String reason);

  /** It has left recovery. */
  void promoted(SimulatedServer server);

  /** The server of that name. */
  SimulatedServer server(String name);
}
