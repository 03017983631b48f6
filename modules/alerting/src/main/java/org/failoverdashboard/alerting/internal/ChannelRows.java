package org.failoverdashboard.alerting.internal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.AlertScope;
import org.failoverdashboard.alerting.api.AlertSilence;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.domain.Notification;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.jspecify.annotations.Nullable;

/** Reads and writes channels, routes, silences and delivery records in the control database. */
@Dependent
final class ChannelRows {
  private static final String CHANNELS_SQL =
      """
      select id, name, type, shown, created_at, told_at, failures, trouble, next_try_at
        from alert_channel order by name\
      """;

  /** Resets the delivery status and claim, which applied to the previous address. */
  private static final String SAVE_SQL =
      """
      insert into alert_channel (id, name, type, shown, sealed_target, created_at)
      values (?, ?, ?, ?, ?, ?)
      on conflict (name) do update
        set type = excluded.type, shown = excluded.shown, sealed_target = excluded.sealed_target,
            failures = 0, trouble = null, next_try_at = null, busy_until = null,
            untested_since = excluded.created_at\
      """;

  private static final String RECORD_DELIVERY_SQL =
      """
      insert into alert_told (alert_id, channel_id, notice, first_at, last_at, in_hand, over,
                              without_writes)
      select alert.id, channel.id, ?, ?, ?, ?, ?, ?
        from alert, alert_channel channel where alert.id = ? and channel.id = ?
      on conflict (alert_id, channel_id) do update
        set notice = excluded.notice, last_at = excluded.last_at, in_hand = excluded.in_hand,
            over = excluded.over, without_writes = excluded.without_writes\
      """;

  /** Counts an undecryptable target as two failures, so that its alert opens immediately. */
  private static final String MARK_UNREADABLE_SQL =
      """
      update alert_channel set failures = greatest(failures, 2), trouble = ?, next_try_at = ?
       where id = ?\
      """;

  private static final String RESET_FAILURES_SQL =
      "update alert_channel set failures = 0, trouble = ?, next_try_at = null where id = ?";

  private static final String UNTESTED_SQL =
      """
      select name from alert_channel
       where untested_since is not null and coalesce(told_at < untested_since, true) order by name\
      """;

  private static final String CLEAR_DELIVERIES_SQL =
      """
      delete from alert_told
       where channel_id = ? and alert_id in (select id from alert where resolved_at is null)\
      """;

  /** New recipients are not notified of alerts that have already resolved. */
  private static final String CLOSE_DELIVERIES_SQL =
      "update alert_told set over = true where channel_id = ? and not over";

  private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

  private final ObjectMapper objectMapper;
  private final SecretCipher secretCipher;

  @Inject
  ChannelRows(ObjectMapper objectMapper, SecretCipher secretCipher) {
    this.objectMapper = objectMapper;
    this.secretCipher = secretCipher;
  }

  List<NotificationChannel> findAll(Connection connection) throws SQLException {
    return Sql.list(
        connection,
        CHANNELS_SQL,
        row ->
            new NotificationChannel(
                row.getObject("id", UUID.class),
                row.getString("name"),
                ChannelType.valueOf(row.getString("type")),
                row.getString("shown"),
                Sql.instant(row, "created_at"),
                Sql.instantOrNull(row, "told_at"),
                row.getInt("failures"),
                row.getString("trouble"),
                Sql.instantOrNull(row, "next_try_at")));
  }

  /** Returns the channel names in the order of {@link #findAll}. */
  List<String> names(Connection connection) throws SQLException {
    return findAll(connection).stream().map(NotificationChannel::name).toList();
  }

  List<String> untested(Connection connection) throws SQLException {
    return Sql.list(connection, UNTESTED_SQL, row -> row.getString(1));
  }

  void markTested(Connection connection, UUID channel) throws SQLException {
    Sql.update(connection, "update alert_channel set untested_since = null where id = ?", channel);
  }

  Optional<NotificationChannel> find(Connection connection, String name) throws SQLException {
    return findAll(connection).stream().filter(channel -> channel.name().equals(name)).findFirst();
  }

  /**
   * @param id the id of the existing channel with that name, if there is one
   */
  void save(
      Connection connection,
      UUID id,
      String name,
      ChannelTarget target,
      String displayAddress,
      Instant now)
      throws SQLException {
    Sql.update(
        connection,
        SAVE_SQL,
        id,
        name,
        target.type().name(),
        displayAddress,
        secretCipher.encrypt(id, toJson(target)),
        now);
  }

  ChannelTarget readTarget(Connection connection, UUID channel) throws SQLException {
    String sql = "select sealed_target from alert_channel where id = ?";
    byte[] encryptedTarget = Sql.first(connection, sql, row -> row.getBytes(1), channel);
    if (encryptedTarget == null) {
      throw new SQLException("The channel no longer exists");
    }
    return fromJson(secretCipher.decrypt(channel, encryptedTarget), ChannelTarget.class);
  }

  /** Returns a channel's target. If it cannot be decrypted, records the error and returns empty. */
  Optional<ChannelTarget> readTargetOrRecordError(
      Connection connection, NotificationChannel channel, Instant now) throws SQLException {
    try {
      return Optional.of(readTarget(connection, channel.id()));
    } catch (MissingSecretException e) {
      Sql.update(
          connection,
          MARK_UNREADABLE_SQL,
          "The channel address cannot be decrypted: " + e.getMessage(),
          now.plus(RETRY_DELAY),
          channel.id());
      return Optional.empty();
    }
  }

  /**
   * Returns a channel's target, or empty if this instance cannot decrypt it. No error is recorded,
   * because other instances may have the key.
   */
  Optional<ChannelTarget> tryReadTarget(Connection connection, NotificationChannel channel)
      throws SQLException {
    try {
      return Optional.of(readTarget(connection, channel.id()));
    } catch (MissingSecretException _) {
      return Optional.empty();
    }
  }

  /**
   * Resets a channel's failure count.
   *
   * @param errorMessage a message about rejected recipients, or null
   */
  void resetFailures(Connection connection, UUID channel, @Nullable String errorMessage)
      throws SQLException {
    Sql.update(connection, RESET_FAILURES_SQL, errorMessage, channel);
  }

  /** Clears the delivery records, so that new recipients are notified of all open alerts. */
  void clearDeliveries(Connection connection, UUID channel) throws SQLException {
    Sql.update(connection, CLEAR_DELIVERIES_SQL, channel);
    Sql.update(connection, CLOSE_DELIVERIES_SQL, channel);
  }

  /** Records that the channel needs no further notification about these alerts. */
  void closeDeliveries(Connection connection, NotificationChannel channel, List<Alert> alerts)
      throws SQLException {
    for (Alert alert : alerts) {
      Sql.update(connection, CLOSE_DELIVERIES_SQL + " and alert_id = ?", channel.id(), alert.id());
    }
  }

  void recordDelivery(
      Connection connection,
      NotificationChannel channel,
      Notification notification,
      Instant now,
      Predicate<Alert> resolved)
      throws SQLException {
    boolean acknowledged = notification.occasion() == Notification.Occasion.ACKNOWLEDGED;
    Sql.updateAll(
        connection,
        RECORD_DELIVERY_SQL,
        notification.alerts().stream()
            .map(alert ->
                new @Nullable Object[] {
                  notification.id(),
                  now,
                  now,
                  acknowledged,
                  resolved.test(alert),
                  alert.clustersWithoutWrites().toArray(String[]::new),
                  alert.id(),
                  channel.id()
                })
            .toList());
  }

  List<AlertRoute> routes(Connection connection) throws SQLException {
    String sql = "select content from alert_route order by place";
    return Sql.list(connection, sql, row -> fromJson(row.getString(1), AlertRoute.class));
  }

  /** Serializes the changes of routes and the deletion of their channels. Readers do not wait. */
  void lockRoutes(Connection connection) throws SQLException {
    Sql.execute(connection, "lock table alert_route in share row exclusive mode");
  }

  void replaceRoutes(Connection connection, List<AlertRoute> routes) throws SQLException {
    Sql.update(connection, "delete from alert_route");
    for (int position = 0; position < routes.size(); position++) {
      Sql.update(
          connection,
          "insert into alert_route (place, content) values (?, ?::jsonb)",
          position,
          toJson(routes.get(position)));
    }
  }

  /** Returns the silences that end after the given time. */
  List<AlertSilence> silences(Connection connection, Instant since) throws SQLException {
    return Sql.list(
        connection,
        """
        select id, matching, begins_at, ends_at, silenced_by, reason
          from alert_silence where ends_at > ? order by ends_at, id\
        """,
        row ->
            new AlertSilence(
                row.getObject("id", UUID.class),
                fromJson(row.getString("matching"), AlertScope.class),
                Sql.instant(row, "begins_at"),
                Sql.instant(row, "ends_at"),
                row.getString("silenced_by"),
                row.getString("reason")),
        since);
  }

  void saveSilence(Connection connection, AlertSilence silence) throws SQLException {
    Sql.update(
        connection,
        """
        insert into alert_silence (id, matching, begins_at, ends_at, silenced_by, reason)
        values (?, ?::jsonb, ?, ?, ?, ?)
        on conflict (id) do update set ends_at = excluded.ends_at\
        """,
        silence.id(),
        toJson(silence.matching()),
        silence.beginsAt(),
        silence.endsAt(),
        silence.by(),
        silence.reason());
  }

  String toJson(Object value) {
    try {
      return objectMapper.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("Could not serialize the value as JSON", e);
    }
  }

  private <T> T fromJson(String text, Class<T> type) {
    try {
      return objectMapper.readValue(text, type);
    } catch (JsonProcessingException e) {
      // The cause is omitted because its message could quote a secret.
      throw new IllegalStateException(
          "Cannot read a stored " + type.getSimpleName() + ". It was written by a newer version.");
    }
  }
}
