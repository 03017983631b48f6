package org.failoverdashboard.failover.internal.instances;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.fleet.LocalLeaseState;
import org.jspecify.annotations.Nullable;

/**
 * The leader lease: a row in the control database that the leader instance renews.
 *
 * <p>Invariants: only the database's clock decides on expiry, and an impossibly long lease predates
 * a clock correction. The token increases with each new holder, and every failover write checks it
 * in the same statement.
 */
public final class LeaderLease extends LocalLeaseState {
  public static final String NAME = "leader";

  /**
   * A lock lasts until a synchronous standby confirms the commit, so only a change of leader takes
   * one that blocks failover steps. A follower's shared lock is still a write, which shows that the
   * database can commit.
   */
  private static final String RENEW_SQL =
      """
      with wanted (name, holder, ttl) as (values (?, ?, ? * interval '1 ms')),
      renewed as (
        update lease set expires_at = clock_timestamp() + ttl from wanted
        where lease.name = wanted.name and lease.holder = wanted.holder
          and expires_at > clock_timestamp()
        returning token),
      acquired as (
        insert into lease as held (name, holder, token, expires_at)
        select name, holder, 1, clock_timestamp() + ttl from wanted
        where not exists (select from renewed) and not exists (
          select from lease where lease.name = wanted.name
            and expires_at between clock_timestamp() and clock_timestamp() + 2 * ttl
          for key share)
        on conflict (name) do update
        set holder = excluded.holder, token = held.token + 1, expires_at = excluded.expires_at
        where held.expires_at <= clock_timestamp()
           or held.expires_at > clock_timestamp() + 2 * (select ttl from wanted)
        returning token)
      select token from renewed union all select token from acquired
      """;

  private final DataSource dataSource;
  private final String holderName;
  private final Time time;
  private volatile @Nullable Long respondedNanos;

  /**
   * @param holderName unique to this run of this instance
   */
  public LeaderLease(DataSource dataSource, String holderName, Time time) {
    this(dataSource, holderName, time, TTL);
  }

  public LeaderLease(DataSource dataSource, String holderName, Time time, Duration ttl) {
    super(time, ttl);
    this.dataSource = dataSource;
    this.holderName = holderName;
    this.time = time;
  }

  public String holder() {
    return holderName;
  }

  /** Takes the lease or holds it longer. */
  public void renew() throws SQLException {
    long startNanos = time.nanoTime();
    try {
      List<Long> leaseTokens =
          Sql.list(dataSource, RENEW_SQL, row -> row.getLong(1), NAME, holderName, ttl.toMillis());
      recordRenewal(startNanos, leaseTokens.isEmpty() ? 0 : leaseTokens.getFirst());
      respondedNanos = time.nanoTime();
    } catch (SQLException failure) {
      respondedNanos = null;
      throw failure;
    }
  }

  @Override
  public boolean reachesDatabase() {
    Long last = respondedNanos;
    return last != null && time.nanoTime() - last < RENEWAL_INTERVAL.multipliedBy(3).toNanos();
  }

  /** Releases the lease, so that another instance can take it at once. */
  public void release() throws SQLException {
    recordRenewal(time.nanoTime(), 0);
    String sql = "update lease set expires_at = clock_timestamp() where name = ? and holder = ?";
    Sql.update(dataSource, sql, NAME, holderName);
  }
}
