package org.failoverdashboard.monitoring.internal.simulation;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.monitoring.api.simulation.SimulatedFault;
import org.failoverdashboard.monitoring.api.simulation.Simulation;
import org.failoverdashboard.monitoring.api.simulation.SimulationTarget;
import org.failoverdashboard.monitoring.domain.SimulationValidator.ValidatedSimulation;

/** Stores fault simulations in the control database, where all instances can see them. */
record SimulationStore(DataSource database) {
  /** Why a simulation ended. */
  enum End {
    STOPPED,
    RAN_OUT,
    /** It could not be started. */
    FAILED
  }

  private static final String COLUMNS =
      " id, fault, target, lag_ms, started_at, ends_at, by_kind, by_name, reason, places ";

  /** Enforces the limit on running simulations, except against concurrent inserts. */
  private static final String INSERT_SQL =
      """
      insert into simulation (id, fault, target, lag_ms, places, reason, by_kind, by_name, ends_at)
      select ?, ?, ?, ?, ?::jsonb, ?, ?, ?, clock_timestamp() + ? * interval '1 ms'
      where (select count(*) from simulation where ended_at is null) < ?
      returning
      """
          + COLUMNS;

  private static final String SELECT_RUNNING_SQL =
      "select" + COLUMNS + "from simulation where ended_at is null order by id desc";

  /** Only one instance ends a simulation; the others update no row. */
  private static final String END_SQL =
      """
      update simulation set ended_at = clock_timestamp(), ended_as = ?
      where id = ? and ended_at is null
      returning
      """
          + COLUMNS;

  private static final String END_EXPIRED_SQL =
      """
      update simulation set ended_at = clock_timestamp(), ended_as = 'RAN_OUT'
      where ended_at is null and ends_at <= clock_timestamp()
      returning
      """
          + COLUMNS;

  private static final JsonMapper JSON = new JsonMapper();

  /** Records a new simulation; empty if the limit is reached. */
  Optional<Simulation> insert(
      UUID id,
      ValidatedSimulation validatedSimulation,
      List<Simulation.Place> places,
      Actor actor,
      int maxRunning)
      throws SQLException {
    return querySimulations(
            INSERT_SQL,
            id,
            validatedSimulation.fault().name(),
            validatedSimulation.target().word(),
            validatedSimulation.lag().toMillis(),
            JSON.valueToTree(places).toString(),
            validatedSimulation.reason(),
            actor.kind(),
            actor.name(),
            validatedSimulation.lasting().toMillis(),
            maxRunning)
        .stream()
        .findFirst();
  }

  /** Returns the running simulations, newest first. */
  List<Simulation> findRunning() throws SQLException {
    return querySimulations(SELECT_RUNNING_SQL);
  }

  /** Ends a simulation; empty if it was not running. */
  Optional<Simulation> end(UUID id, End end) throws SQLException {
    return querySimulations(END_SQL, end.name(), id).stream().findFirst();
  }

  /** Ends the expired simulations and returns those that this call ended. */
  List<Simulation> endExpired() throws SQLException {
    return querySimulations(END_EXPIRED_SQL);
  }

  private List<Simulation> querySimulations(String sql, Object... parameters) throws SQLException {
    return Sql.list(database, sql, SimulationStore::parseRow, parameters);
  }

  private static Simulation parseRow(ResultSet row) throws SQLException {
    String target = row.getString("target");
    return new Simulation(
        row.getObject("id", UUID.class),
        SimulatedFault.valueOf(row.getString("fault")),
        SimulationTarget.of(target)
            .orElseThrow(() -> new SQLException("Invalid stored simulation target: " + target)),
        Duration.ofMillis(row.getLong("lag_ms")),
        Sql.instant(row, "started_at"),
        Sql.instant(row, "ends_at"),
        new Actor(row.getString("by_kind"), row.getString("by_name")),
        row.getString("reason"),
        parsePlaces(row.getString("places")));
  }

  private static List<Simulation.Place> parsePlaces(String json) throws SQLException {
    try {
      return JSON.readValue(json, new TypeReference<>() {});
    } catch (JsonProcessingException e) {
      throw new SQLException("Cannot read the stored nodes of a simulation", e);
    }
  }
}
