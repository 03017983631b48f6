package org.failoverdashboard.failover.internal.clients;

import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.Optional;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabase.ControlDatabaseReady;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.secrets.Sha256;
import org.failoverdashboard.failover.api.PollTokens;
import org.jspecify.annotations.Nullable;

/**
 * Derives the tokens from the installation's secret. Each cluster has its own, because a user may
 * have access to only some clusters.
 */
@SingletonBean
public final class PollTokenStore implements PollTokens {
  private static final System.Logger LOG = System.getLogger(PollTokenStore.class.getName());
  private static final int TOKEN_BYTES = 12;

  private final DataSource dataSource;
  private volatile @Nullable String secret;

  @Inject
  public PollTokenStore(DataSource dataSource) {
    this.dataSource = dataSource;
  }

  @Override
  public Optional<String> of(String cluster) {
    return Optional.ofNullable(secret)
        .map(it -> HexFormat.of().formatHex(Sha256.of(it + cluster), 0, TOKEN_BYTES));
  }

  public boolean isLoaded() {
    return secret != null;
  }

  /** Reads the secret, which never changes, unless it is known. */
  public void load() throws SQLException {
    if (!isLoaded()) {
      secret = Sql.one(dataSource, "select poll_secret from installation", row -> row.getString(1));
    }
  }

  /** A configuration can be requested before the first periodic task runs. */
  void onDatabaseReady(@Observes ControlDatabaseReady ready) {
    try {
      load();
    } catch (SQLException failure) {
      LOG.log(Level.DEBUG, "Cannot read the secret for load balancer tokens. Retrying.", failure);
    }
  }
}
