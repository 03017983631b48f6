package org.failoverdashboard.failover.internal.observers;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.fleet.LocalLeaseState;

/**
 * The leader lease: a row in the control database that the leader instance renews.
 *
 * <p>Invariants: only the database's clock decides on expiry, and an impossibly long lease predates
 * a clock correction. The token increases with each new holder, and every failover write checks it
 * in the same statement.
 */
public final class LeaderLease extends LocalLeaseState {
  public static final String NAME = "leader";

  private static final String RENEW =
      """
      insert into lease as held (name, holder, token, expires_at)
      values (?, ?, 1, clock_timestamp() + ? * interval '1 ms')
      on conflict (name) do update
        set holder = excluded.holder,
            token = case when held.holder = excluded.holder
                          and held.expires_at > clock_timestamp()
                         then held.token else held.token + 1 end,
            expires_at = excluded.expires_at
        where held.holder = excluded.holder or held.expires_at <= clock_timestamp()
          or held.expires_at > clock_timestamp() + ? * interval '2 ms'
      returning token
      """;

  private final DataSource database;
  private final String holder;
  private final Time time;

  /**
   * @param holder unique to this run of this instance
   */
  public LeaderLease(DataSource database, String holder, Time time) {
    this(database, holder, time, TTL);
  }

  public LeaderLease(DataSource database, String holder, Time time, Duration ttl) {
    super(time, ttl);
    this.database = database;
    this.holder = holder;
    this.time = time;
  }

  public String holder() {
    return holder;
  }

  /** Takes the lease or holds it longer. */
  public void renew() throws SQLException {
    long asked = time.nanoTime();
    try (Connection connection = database.getConnection();
        PreparedStatement statement = connection.prepareStatement(RENEW)) {
      statement.setString(1, NAME);
      statement.setString(2, holder);
      statement.setLong(3, ttl.toMillis());
      statement.setLong(4, ttl.toMillis());
      try (ResultSet row = statement.executeQuery()) {
        renewed(asked, row.next() ? row.getLong(1) : 0);
      }
    }
  }

  /** Releases the lease, so that another instance can take it at once. */
  public void release() throws SQLException {
    renewed(time.nanoTime(), 0);
    try (Connection connection = database.getConnection();
        PreparedStatement statement =
            connection.prepareStatement(
                "update lease set expires_at = clock_timestamp() where name = ? and holder = ?")) {
      statement.setString(1, NAME);
      statement.setString(2, holder);
      statement.executeUpdate();
    }
  }
}
