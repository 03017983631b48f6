package org.failoverdashboard.alerting.internal;

import jakarta.inject.Inject;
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
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertOutcome;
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
import org.failoverdashboard.alerting.api.SilencedAlert;
import org.failoverdashboard.alerting.domain.AlertRouter;
import org.failoverdashboard.alerting.domain.AlertRule;
import org.failoverdashboard.alerting.domain.AlertScopeValidator;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.domain.Notification;
import org.failoverdashboard.alerting.domain.NotificationPlanner;
import org.failoverdashboard.alerting.domain.SilenceMatcher;
import org.failoverdashboard.alerting.internal.NotificationSender.DeliveryResult;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.edits.InventoryEdit.ImportSection;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Stores channels, routes and silences in the control database. Each change and its event share one
 * transaction.
 */
@SingletonBean
final class StoredChannels implements ChannelService {
  private static final Duration MAX_SILENCE_DURATION = Duration.ofDays(90);

  /** Receivers that keep a test alert open until it is explicitly resolved. */
  private static final Set<ChannelType> EXPLICIT_RESOLVE_TYPES =
      EnumSet.of(ChannelType.PAGERDUTY, ChannelType.WEBHOOK);

  private final AlertTransactions transactions;
  private final ChannelRows rows;
  private final NotificationSender sender;
  private final Inventory inventory;
  private final AlertEvents events;
  private final IdGenerator idGenerator;
  private final Time time;

  @Inject
  StoredChannels(
      AlertTransactions transactions,
      ChannelRows rows,
      NotificationSender sender,
      EventStore eventStore,
      Inventory inventory,
      IdGenerator idGenerator,
      Time time) {
    this.transactions = transactions;
    this.rows = rows;
    this.sender = sender;
    this.inventory = inventory;
    this.events = new AlertEvents(eventStore, idGenerator, time);
    this.idGenerator = idGenerator;
    this.time = time;
  }

  @Override
  public List<NotificationChannel> all() {
    return transactions.run(rows::findAll);
  }

  /**
   * Returns the targets that can be decrypted, by channel name.
   *
   * @param leader whether this instance is the leader, which records decryption errors
   */
  Map<String, ChannelTarget> targets(boolean leader) {
    return transactions.run(connection -> {
      Map<String, ChannelTarget> targetsByChannel = new HashMap<>();
      for (NotificationChannel channel : rows.findAll(connection)) {
        (leader
                ? rows.readTargetOrRecordError(connection, channel, time.now())
                : rows.tryReadTarget(connection, channel))
            .ifPresent(target -> targetsByChannel.put(channel.name(), target));
      }
      return targetsByChannel;
    });
  }

  @Override
  public NotificationChannel save(String name, @Nullable ChannelForm form, Actor actor) {
    ChannelValidator.validateName(name);
    if (form == null) {
      throw new InvalidInputException("", "The request has no body. Send at least an address.");
    }
    Optional<ChannelTarget> storedTarget =
        transactions.run(connection -> findStoredTarget(connection, name));
    ChannelTarget target =
        ChannelValidator.validate(
            storedTarget.map(it -> ChannelValidator.fillOmittedFields(form, it)).orElse(form));
    NotificationSender.findForbiddenReason(target)
        .ifPresent(reason -> {
          throw new InvalidInputException("address", reason);
        });
    return transactions.run(connection -> save(connection, name, target, storedTarget, actor));
  }

  NotificationChannel save(
      Connection connection,
      String name,
      ChannelTarget target,
      Optional<ChannelTarget> storedTarget,
      Actor actor)
      throws SQLException {
    String displayAddress = ChannelValidator.formatDestination(target);
    UUID id = rows.find(connection, name).map(NotificationChannel::id).orElseGet(idGenerator::next);
    rows.save(connection, id, name, target, displayAddress, time.now());
    if (storedTarget.filter(target::addsNoRecipientsTo).isEmpty()) {
      rows.clearDeliveries(connection, id);
    }
    NotificationChannel savedChannel = rows.find(connection, name).orElseThrow();
    events.append(
        connection,
        "alert.channel_saved",
        actor,
        "Saved notification channel " + name,
        Map.of("channel", name, "type", target.type().name(), "shown", displayAddress));
    return savedChannel;
  }

  Optional<ChannelTarget> findStoredTarget(Connection connection, String name) throws SQLException {
    Optional<NotificationChannel> channel = rows.find(connection, name);
    return channel.isEmpty()
        ? Optional.empty()
        : rows.readTargetOrRecordError(connection, channel.get(), time.now());
  }

  @Override
  public void delete(String name, Actor actor) {
    transactions.run(connection -> {
      rows.lockRoutes(connection);
      String deleted = delete(connection, name, actor);
      AlertScopeValidator.findUse(name, rows.routes(connection))
          .ifPresent(reason -> {
            throw new InventoryConflictException("", reason);
          });
      return deleted;
    });
  }

  String delete(Connection connection, String name, Actor actor) throws SQLException {
    if (Sql.update(connection, "delete from alert_channel where name = ?", name) == 0) {
      throw channelNotFound(name);
    }
    events.append(
        connection,
        "alert.channel_deleted",
        actor,
        "Notification channel " + name + " was deleted",
        Map.of("channel", name));
    return name;
  }

  private static NotInInventoryException channelNotFound(String channel) {
    return new NotInInventoryException("There is no channel " + channel + ".");
  }

  @Override
  public List<String> untested() {
    return transactions.run(rows::untested);
  }

  @Override
  public ChannelTestResult test(String name, Actor actor) {
    UUID channelId =
        transactions.run(connection ->
            rows.find(connection, name).orElseThrow(() -> channelNotFound(name)).id());
    ChannelTarget target = transactions.run(connection -> rows.readTarget(connection, channelId));
    Instant now = time.now();
    Alert testAlert =
        new Alert(
            idGenerator.next(),
            "test",
            "test",
            Severity.WARNING,
            "Test notification sent by %s. No action is required".formatted(actor.name()),
            null,
            null,
            List.of(),
            now,
            null,
            null,
            List.of());
    Notification testNotification =
        new Notification(idGenerator.next(), Notification.Occasion.BEGUN, List.of(testAlert));
    try {
      DeliveryResult deliveryResult = sender.send(testNotification, target, name);
      if (EXPLICIT_RESOLVE_TYPES.contains(target.type())
          && deliveryResult instanceof DeliveryResult.Delivered) {
        Alert resolvedAlert =
            testAlert
                .withOutcome(new AlertOutcome(true, "The test is complete"))
                .endedAt(time.now());
        deliveryResult =
            sender.send(
                new Notification(
                    testNotification.id(), Notification.Occasion.OVER, List.of(resolvedAlert)),
                target,
                name);
      }
      return switch (deliveryResult) {
        case DeliveryResult.Delivered(String message, String rejectedRecipients) -> {
          transactions.run(connection -> {
            rows.resetFailures(connection, channelId, rejectedRecipients);
            rows.markTested(connection, channelId);
            return channelId;
          });
          yield new ChannelTestResult(true, message);
        }
        case DeliveryResult.RetryLater(String reason, Duration _) -> failedTest(channelId, reason);
        case DeliveryResult.Refused(String reason) -> failedTest(channelId, reason);
      };
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new ChannelTestResult(false, "Failover Dashboard is shutting down.");
    }
  }

  /** The failure is not counted, because that would delay real notifications and open an alert. */
  private ChannelTestResult failedTest(UUID channel, String reason) {
    String sql = "update alert_channel set trouble = ? where id = ?";
    transactions.run(
        connection -> Sql.update(connection, sql, "The last test failed. " + reason, channel));
    return new ChannelTestResult(false, reason);
  }

  @Override
  public List<AlertRoute> routes() {
    return transactions.run(rows::routes);
  }

  @Override
  public List<String> routeWarnings(List<AlertRoute> routes) {
    return AlertScopeValidator.warnings(routes, inventory.clusters(), inventory.regions());
  }

  @Override
  public List<AlertRoute> replaceRoutes(
      @Nullable List<@Nullable AlertRoute> routes, @Nullable String shown, Actor actor) {
    return transactions.run(connection -> {
      rows.lockRoutes(connection);
      PreviewDigest.require(shown, PreviewDigest.of(rows.routes(connection)), "The list of routes");
      Set<String> channelNames = new HashSet<>(rows.names(connection));
      channelNames.addAll(AlertScopeValidator.named(rows.routes(connection)));
      return saveRoutes(connection, AlertScopeValidator.routes(routes, channelNames), actor);
    });
  }

  List<AlertRoute> saveRoutes(Connection connection, List<AlertRoute> validatedRoutes, Actor actor)
      throws SQLException {
    rows.replaceRoutes(connection, validatedRoutes);
    events.append(
        connection,
        "alert.routes_changed",
        actor,
        "Alert routes updated (%d in total)".formatted(validatedRoutes.size()),
        Map.of("routes", validatedRoutes.size()));
    return validatedRoutes;
  }

  @Override
  public AlertingForm export() {
    return transactions.run(connection -> {
      List<@Nullable NamedChannel> named = new ArrayList<>();
      for (NotificationChannel channel : rows.findAll(connection)) {
        findStoredTarget(connection, channel.name())
            .map(target -> exportChannel(channel.name(), target))
            .ifPresent(named::add);
      }
      List<@Nullable AlertRoute> routes = new ArrayList<>(rows.routes(connection));
      return new AlertingForm(named.isEmpty() ? null : named, routes.isEmpty() ? null : routes);
    });
  }

  /** Exports the address only for email, because other addresses can contain a secret. */
  private static NamedChannel exportChannel(String name, ChannelTarget target) {
    boolean isEmail = target.type() == ChannelType.EMAIL;
    return new NamedChannel(
        name,
        target.type().name().toLowerCase(Locale.ROOT),
        isEmail ? target.address() : null,
        null,
        isEmail && !target.user().isEmpty() ? target.user() : null,
        isEmail ? target.sender() : null,
        isEmail ? List.copyOf(target.to()) : null);
  }

  @Override
  public ImportSection prepareImport(AlertingForm form, boolean prune) {
    return new ChannelImport(form, prune, transactions, rows, this);
  }

  @Override
  public List<AlertRecipient> recipients(@Nullable String kind, @Nullable String cluster) {
    AlertRule row = AlertScopeValidator.kind(kind);
    Optional<Cluster> targetCluster = Optional.ofNullable(cluster).map(this::requireCluster);
    Instant now = time.now();
    Alert alert =
        new Alert(
            idGenerator.next(),
            targetCluster.map(Cluster::name).orElse("fleet"),
            row.id(),
            row.severity(),
            row.when(),
            targetCluster.map(Cluster::name).orElse(null),
            targetCluster
                .flatMap(
                    it -> it.nodes().stream().filter(n -> n.id().equals(it.primary())).findFirst())
                .map(Node::region)
                .orElse(null),
            targetCluster.map(Cluster::tags).orElse(List.of()),
            now,
            null,
            null,
            List.of());
    return transactions.run(connection -> {
      List<String> names = rows.names(connection);
      AlertRouter alertRouter = AlertRouter.among(Set.copyOf(names), rows.routes(connection));
      if (row.has(AlertRule.Trait.UNSTORED)) {
        // Routes cannot be read during a control database outage.
        return names.stream().map(name -> new AlertRecipient(name, 0)).toList();
      }
      if (NotificationPlanner.silences(
              rows.silences(connection, now), targetCluster.stream().toList())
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

  private Cluster requireCluster(String cluster) {
    return inventory
        .cluster(cluster)
        .orElseThrow(() -> new InvalidInputException("cluster", "is not a monitored cluster"));
  }

  @Override
  public List<AlertSilence> silences() {
    return transactions.run(connection -> rows.silences(connection, time.now())).stream()
        .filter(NotificationPlanner::isUserCreated)
        .toList();
  }

  @Override
  public Map<UUID, SilencedAlert> silenced(List<Alert> openAlerts) {
    if (openAlerts.isEmpty()) {
      return Map.of();
    }
    Instant now = time.now();
    List<AlertSilence> silences =
        NotificationPlanner.silences(
            transactions.run(connection -> rows.silences(connection, now)), inventory.clusters());
    Map<UUID, SilencedAlert> silenced = new HashMap<>();
    for (Alert alert : openAlerts) {
      SilenceMatcher.match(alert, silences, now).ifPresent(it -> silenced.put(alert.id(), it));
    }
    return silenced;
  }

  @Override
  public AlertSilence silence(@Nullable SilenceForm form, Actor actor) {
    if (form == null) {
      throw new InvalidInputException("", "The request has no body. Send minutes and a reason.");
    }
    Integer minutes = form.minutes();
    if (minutes == null || minutes < 1 || minutes > MAX_SILENCE_DURATION.toMinutes()) {
      throw new InvalidInputException(
          "minutes", "is required: a whole number from 1 to " + MAX_SILENCE_DURATION.toMinutes());
    }
    String reason = ReasonValidator.required(form.reason());
    Instant now = time.now();
    AlertSilence silence =
        new AlertSilence(
            idGenerator.next(),
            AlertScopeValidator.silenced(form.matching()),
            now,
            now.plus(Duration.ofMinutes(minutes)),
            actor.name(),
            reason);
    return transactions.run(connection -> {
      rows.saveSilence(connection, silence);
      events.append(
          connection,
          silencedClusters(silence),
          "alert.silenced",
          actor,
          reason,
          Map.of("silence", silence.id().toString(), "until", silence.endsAt().toString()));
      return silence;
    });
  }

  /** Returns the clusters that a silence selects by name or by tag. */
  private List<String> silencedClusters(AlertSilence silence) {
    return inventory.clusters().stream()
        .filter(it -> silence.matching().selects(it.name(), it.tags()))
        .map(Cluster::name)
        .toList();
  }

  @Override
  public void endSilence(UUID id, Actor actor) {
    transactions.run(connection -> {
      Instant now = time.now();
      String sql = "update alert_silence set ends_at = ? where id = ? and ends_at > ?";
      AlertSilence silence =
          rows.silences(connection, now).stream()
              .filter(it -> it.id().equals(id))
              .findAny()
              .orElse(null);
      if (silence == null || Sql.update(connection, sql, now, id, now) == 0) {
        throw new NotInInventoryException("Silence " + id + " does not exist or has expired.");
      }
      events.append(
          connection,
          silencedClusters(silence),
          "alert.silence_ended",
          actor,
          "The silence was ended and notifications resume",
          Map.of("silence", id.toString()));
      return id;
    });
  }
}
