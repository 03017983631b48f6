package org.failoverdashboard.alerting.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.AlertSilence;
import org.failoverdashboard.alerting.api.AlertingForm;
import org.failoverdashboard.alerting.api.AlertingForm.NamedChannel;
import org.failoverdashboard.alerting.api.ChannelForm;
import org.failoverdashboard.alerting.api.ChannelService;
import org.failoverdashboard.alerting.api.ChannelService.AlertRecipient;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.api.SilenceForm;
import org.failoverdashboard.alerting.domain.AlertRouter;
import org.failoverdashboard.alerting.domain.AlertRule;
import org.failoverdashboard.alerting.domain.AlertRules;
import org.failoverdashboard.alerting.domain.AlertScopeValidator;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.domain.Notification;
import org.failoverdashboard.alerting.domain.NotificationPlanner;
import org.failoverdashboard.alerting.internal.NotificationSender.DeliveryResult;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.edits.InventoryEdit.ImportSection;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Stores channels, routes and silences in the control database. Each change and its event share one
 * transaction.
 */
final class StoredChannels implements ChannelService {
  private static final Duration LONGEST_SILENCE = Duration.ofDays(90);

  /** Receivers that keep a test alert open until it is explicitly resolved. */
  private static final Set<ChannelType> ENDED_BY_HAND =
      EnumSet.of(ChannelType.PAGERDUTY, ChannelType.WEBHOOK);

  private final AlertTransactions transactions;
  private final ChannelRows rows;
  private final NotificationSender post;
  private final EventStore history;
  private final Function<String, Optional<Cluster>> clusters;
  private final AlertEvents events;
  private final IdGenerator idGenerator;
  private final Time time;

  StoredChannels(
      AlertTransactions transactions,
      ChannelRows rows,
      NotificationSender post,
      EventStore history,
      Function<String, Optional<Cluster>> clusters,
      IdGenerator idGenerator,
      Time time) {
    this.transactions = transactions;
    this.rows = rows;
    this.post = post;
    this.history = history;
    this.clusters = clusters;
    this.events = new AlertEvents(idGenerator, time);
    this.idGenerator = idGenerator;
    this.time = time;
  }

  @Override
  public List<NotificationChannel> all() {
    return transactions.run(rows::all);
  }

  /**
   * Returns the targets that can be decrypted, by channel name.
   *
   * @param leading whether this instance is the leader, which records decryption errors
   */
  Map<String, ChannelTarget> targets(boolean leading) {
    return transactions.run(connection -> {
      Map<String, ChannelTarget> targets = new HashMap<>();
      for (NotificationChannel channel : rows.all(connection)) {
        (leading
                ? rows.readable(connection, channel, time.now())
                : rows.readableHere(connection, channel))
            .ifPresent(target -> targets.put(channel.name(), target));
      }
      return targets;
    });
  }

  @Override
  public NotificationChannel save(String name, @Nullable ChannelForm form, Actor by) {
    ChannelValidator.name(name);
    if (form == null) {
      throw new InvalidInputException("", "The request has no body. Send at least an address.");
    }
    Optional<ChannelTarget> before = transactions.run(connection -> before(connection, name));
    ChannelTarget target =
        ChannelValidator.read(before.map(it -> ChannelValidator.completed(form, it)).orElse(form));
    NotificationSender.refusal(target)
        .ifPresent(reason -> {
          throw new InvalidInputException("address", reason);
        });
    return transactions.run(connection -> save(connection, name, target, before, by));
  }

  NotificationChannel save(
      Connection connection,
      String name,
      ChannelTarget target,
      Optional<ChannelTarget> before,
      Actor by)
      throws SQLException {
    String shown = ChannelValidator.shown(target);
    UUID id = rows.find(connection, name).map(NotificationChannel::id).orElseGet(idGenerator::next);
    rows.save(connection, id, name, target, shown, time.now());
    if (before.filter(target::addsNoRecipientsTo).isEmpty()) {
      rows.clearDeliveries(connection, id);
    }
    NotificationChannel saved = rows.find(connection, name).orElseThrow();
    history.append(
        connection,
        List.of(
            events.of(
                "alert.channel_saved",
                by,
                "Saved notification channel " + name,
                Map.of("channel", name, "type", target.type().name(), "shown", shown))));
    return saved;
  }

  Optional<ChannelTarget> before(Connection connection, String name) throws SQLException {
    Optional<NotificationChannel> channel = rows.find(connection, name);
    return channel.isEmpty()
        ? Optional.empty()
        : rows.readable(connection, channel.get(), time.now());
  }

  @Override
  public void delete(String name, Actor by) {
    transactions.run(connection -> delete(connection, name, by));
  }

  String delete(Connection connection, String name, Actor by) throws SQLException {
    if (Sql.update(connection, "delete from alert_channel where name = ?", name) == 0) {
      throw unknown(name);
    }
    history.append(
        connection,
        List.of(
            events.of(
                "alert.channel_deleted",
                by,
                "Notification channel " + name + " was deleted",
                Map.of("channel", name))));
    return name;
  }

  private static NotInInventoryException unknown(String channel) {
    return new NotInInventoryException("There is no channel " + channel + ".");
  }

  @Override
  public ChannelTestResult test(String name, Actor by) {
    UUID channel =
        transactions.run(
            connection -> rows.find(connection, name).orElseThrow(() -> unknown(name)).id());
    ChannelTarget target = transactions.run(connection -> rows.target(connection, channel));
    Instant now = time.now();
    Alert nothing =
        new Alert(
            idGenerator.next(),
            "test",
            "test",
            Severity.WARNING,
            "Test notification sent by %s. No action is required".formatted(by.name()),
            null,
            null,
            List.of(),
            now,
            null,
            null,
            List.of());
    Notification begun =
        new Notification(idGenerator.next(), Notification.Occasion.BEGUN, List.of(nothing));
    try {
      DeliveryResult deliveryResult = post.send(begun, target, name);
      if (ENDED_BY_HAND.contains(target.type())
          && deliveryResult instanceof DeliveryResult.Delivered) {
        Alert over = nothing.endedAt(time.now());
        deliveryResult =
            post.send(
                new Notification(begun.id(), Notification.Occasion.OVER, List.of(over)),
                target,
                name);
      }
      return switch (deliveryResult) {
        case DeliveryResult.Delivered(String said, String leftOut) -> {
          transactions.run(connection -> {
            rows.resetFailures(connection, channel, leftOut);
            return channel;
          });
          yield new ChannelTestResult(true, said);
        }
        case DeliveryResult.RetryLater(String why, Duration _) -> new ChannelTestResult(false, why);
        case DeliveryResult.Refused(String why) -> new ChannelTestResult(false, why);
      };
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return new ChannelTestResult(false, "Failover Dashboard is shutting down.");
    }
  }

  @Override
  public List<AlertRoute> routes() {
    return transactions.run(rows::routes);
  }

  @Override
  public List<AlertRoute> replaceRoutes(@Nullable List<@Nullable AlertRoute> routes, Actor by) {
    return transactions.run(connection -> {
      Set<String> names =
          rows.all(connection).stream()
              .map(NotificationChannel::name)
              .collect(Collectors.toCollection(HashSet::new));
      names.addAll(AlertScopeValidator.named(rows.routes(connection)));
      return route(connection, AlertScopeValidator.routes(routes, names), by);
    });
  }

  List<AlertRoute> route(Connection connection, List<AlertRoute> checked, Actor by)
      throws SQLException {
    rows.route(connection, checked);
    history.append(
        connection,
        List.of(
            events.of(
                "alert.routes_changed",
                by,
                "Alert routes updated (%d in total)".formatted(checked.size()),
                Map.of("routes", checked.size()))));
    return checked;
  }

  @Override
  public AlertingForm export() {
    return transactions.run(connection -> {
      List<@Nullable NamedChannel> named = new ArrayList<>();
      for (NotificationChannel channel : rows.all(connection)) {
        before(connection, channel.name())
            .map(target -> exported(channel.name(), target))
            .ifPresent(named::add);
      }
      List<@Nullable AlertRoute> routes = new ArrayList<>(rows.routes(connection));
      return new AlertingForm(named.isEmpty() ? null : named, routes.isEmpty() ? null : routes);
    });
  }

  /** Exports the address only for email, because other addresses can contain a secret. */
  private static NamedChannel exported(String name, ChannelTarget target) {
    boolean mail = target.type() == ChannelType.EMAIL;
    return new NamedChannel(
        name,
        target.type().name().toLowerCase(Locale.ROOT),
        mail ? target.address() : null,
        null,
        mail && !target.user().isEmpty() ? target.user() : null,
        mail ? target.sender() : null,
        mail ? List.copyOf(target.to()) : null);
  }

  @Override
  public ImportSection prepareImport(AlertingForm form, boolean prune) {
    return new ChannelImport(form, prune, transactions, rows, this);
  }

  @Override
  public List<AlertRecipient> recipients(@Nullable String kind, @Nullable String cluster) {
    AlertRule row = AlertScopeValidator.kind(kind);
    Optional<Cluster> about = Optional.ofNullable(cluster).map(this::known);
    Instant now = time.now();
    Alert alert =
        new Alert(
            idGenerator.next(),
            about.map(Cluster::name).orElse("fleet"),
            row.id(),
            row.severity(),
            row.when(),
            about.map(Cluster::name).orElse(null),
            about
                .flatMap(
                    it -> it.nodes().stream().filter(n -> n.id().equals(it.primary())).findFirst())
                .map(Node::region)
                .orElse(null),
            about.map(Cluster::tags).orElse(List.of()),
            now,
            null,
            null,
            List.of());
    return transactions.run(connection -> {
      List<String> names = rows.all(connection).stream().map(NotificationChannel::name).toList();
      AlertRouter alertRouter = AlertRouter.among(Set.copyOf(names), rows.routes(connection));
      if (row.id().equals(AlertRules.DATABASE_AWAY)) {
        // Routes cannot be read during a control database outage.
        return names.stream().map(name -> new AlertRecipient(name, 0)).toList();
      }
      if (NotificationPlanner.silences(rows.silences(connection, now), about.stream().toList())
          .stream()
          .anyMatch(silence -> silence.covers(alert, now))) {
        return List.of();
      }
      return names.stream()
          .flatMap(name ->
              alertRouter.escalationDelay(alert, name).stream()
                  .map(timeout -> new AlertRecipient(name, Math.toIntExact(timeout.toMinutes()))))
          .sorted(
              Comparator.comparing(AlertRecipient::afterMinutes)
                  .thenComparing(AlertRecipient::channel))
          .toList();
    });
  }

  private Cluster known(String cluster) {
    return clusters
        .apply(cluster)
        .orElseThrow(() -> new InvalidInputException("cluster", "is not a monitored cluster"));
  }

  @Override
  public List<AlertSilence> silences() {
    return transactions.run(connection -> rows.silences(connection, time.now())).stream()
        .filter(NotificationPlanner::isUserCreated)
        .toList();
  }

  @Override
  public AlertSilence silence(@Nullable SilenceForm form, Actor by) {
    if (form == null) {
      throw new InvalidInputException("", "The request has no body. Send minutes and a reason.");
    }
    Integer minutes = form.minutes();
    if (minutes == null || minutes < 1 || minutes > LONGEST_SILENCE.toMinutes()) {
      throw new InvalidInputException(
          "minutes", "is required: a whole number from 1 to " + LONGEST_SILENCE.toMinutes());
    }
    String reason = ReasonValidator.required(form.reason());
    Instant now = time.now();
    AlertSilence silence =
        new AlertSilence(
            idGenerator.next(),
            AlertScopeValidator.silenced(form.matching()),
            now,
            now.plus(Duration.ofMinutes(minutes)),
            by.name(),
            reason);
    return transactions.run(connection -> {
      rows.silence(connection, silence);
      history.append(
          connection,
          List.of(
              events.of(
                  "alert.silenced",
                  by,
                  reason,
                  Map.of(
                      "silence", silence.id().toString(), "until", silence.endsAt().toString()))));
      return silence;
    });
  }

  @Override
  public void endSilence(UUID id, Actor by) {
    transactions.run(connection -> {
      Instant now = time.now();
      int ended =
          Sql.update(
              connection,
              "update alert_silence set ends_at = ? where id = ? and ends_at > ?",
              now,
              id,
              now);
      if (ended == 0) {
        throw new NotInInventoryException("Silence " + id + " does not exist or has expired.");
      }
      history.append(
          connection,
          List.of(
              events.of(
                  "alert.silence_ended",
                  by,
                  "The silence was ended and notifications resume",
                  Map.of("silence", id.toString()))));
      return id;
    });
  }
}
