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
import org.failoverdashboard.alerting.api.AlertingForm;
import org.failoverdashboard.alerting.api.AlertingForm.NamedChannel;
import org.failoverdashboard.alerting.api.Channel;
import org.failoverdashboard.alerting.api.ChannelForm;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.Channels;
import org.failoverdashboard.alerting.api.Channels.Hearer;
import org.failoverdashboard.alerting.api.Route;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.api.Silence;
import org.failoverdashboard.alerting.api.SilenceForm;
import org.failoverdashboard.alerting.domain.AlertKind;
import org.failoverdashboard.alerting.domain.AlertTable;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.domain.Notice;
import org.failoverdashboard.alerting.domain.Notices;
import org.failoverdashboard.alerting.domain.RouteTable;
import org.failoverdashboard.alerting.domain.ScopeCheck;
import org.failoverdashboard.alerting.internal.NoticeSender.Receipt;
import org.failoverdashboard.regions.api.edits.InventoryEdit.DeclaredBeside;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.EventStore;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.Sql;
import org.failoverdashboard.regions.api.text.Reasons;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Stores channels, routes and silences in the control database. Each change and its event share one
 * transaction.
 */
final class StoredChannels implements Channels {
  private static final Duration LONGEST_SILENCE = Duration.ofDays(90);

  /** Receivers that keep a test alert open until it is explicitly resolved. */
  private static final Set<ChannelType> ENDED_BY_HAND =
      EnumSet.of(ChannelType.PAGERDUTY, ChannelType.WEBHOOK);

  private final Transactions transactions;
  private final ChannelRows rows;
  private final NoticeSender post;
  private final EventStore history;
  private final Function<String, Optional<Cluster>> clusters;
  private final AlertEvents events;
  private final Ids ids;
  private final Time time;

  StoredChannels(
      Transactions transactions,
      ChannelRows rows,
      NoticeSender post,
      EventStore history,
      Function<String, Optional<Cluster>> clusters,
      Ids ids,
      Time time) {
    this.transactions = transactions;
    this.rows = rows;
    this.post = post;
    this.history = history;
    this.clusters = clusters;
    this.events = new AlertEvents(ids, time);
    this.ids = ids;
    this.time = time;
  }

  @Override
  public List<Channel> all() {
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
      for (Channel channel : rows.all(connection)) {
        (leading
                ? rows.readable(connection, channel, time.now())
                : rows.readableHere(connection, channel))
            .ifPresent(target -> targets.put(channel.name(), target));
      }
      return targets;
    });
  }

  @Override
  public Channel save(String name, @Nullable ChannelForm form, Actor by) {
    TargetCheck.name(name);
    if (form == null) {
      throw new InvalidInputException("", "The request has no body. Send at least an address.");
    }
    Optional<ChannelTarget> before = transactions.run(connection -> before(connection, name));
    ChannelTarget target =
        TargetCheck.read(before.map(it -> TargetCheck.completed(form, it)).orElse(form));
    NoticeSender.refusal(target)
        .ifPresent(reason -> {
          throw new InvalidInputException("address", reason);
        });
    return transactions.run(connection -> save(connection, name, target, before, by));
  }

  Channel save(
      Connection connection,
      String name,
      ChannelTarget target,
      Optional<ChannelTarget> before,
      Actor by)
      throws SQLException {
    String shown = TargetCheck.shown(target);
    UUID id = rows.find(connection, name).map(Channel::id).orElseGet(ids::next);
    rows.save(connection, id, name, target, shown, time.now());
    if (before.filter(target::isHeardBySame).isEmpty()) {
      rows.forgetTold(connection, id);
    }
    Channel saved = rows.find(connection, name).orElseThrow();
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
    Optional<Channel> channel = rows.find(connection, name);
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
  public Tried test(String name, Actor by) {
    UUID channel =
        transactions.run(
            connection -> rows.find(connection, name).orElseThrow(() -> unknown(name)).id());
    ChannelTarget target = transactions.run(connection -> rows.target(connection, channel));
    Instant now = time.now();
    Alert nothing =
        new Alert(
            ids.next(),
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
    Notice begun = new Notice(ids.next(), Notice.Occasion.BEGUN, List.of(nothing));
    try {
      Receipt receipt = post.send(begun, target, name);
      if (ENDED_BY_HAND.contains(target.type()) && receipt instanceof Receipt.Taken) {
        Alert over = nothing.endedAt(time.now());
        receipt =
            post.send(new Notice(begun.id(), Notice.Occasion.OVER, List.of(over)), target, name);
      }
      return switch (receipt) {
        case Receipt.Taken(String said, String leftOut) -> {
          transactions.run(connection -> {
            rows.well(connection, channel, leftOut);
            return channel;
          });
          yield new Tried(true, said);
        }
        case Receipt.Later(String why, Duration _) -> new Tried(false, why);
        case Receipt.Refused(String why) -> new Tried(false, why);
      };
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return new Tried(false, "Failover Dashboard is shutting down.");
    }
  }

  @Override
  public List<Route> routes() {
    return transactions.run(rows::routes);
  }

  @Override
  public List<Route> route(@Nullable List<@Nullable Route> routes, Actor by) {
    return transactions.run(connection -> {
      Set<String> names =
          rows.all(connection).stream()
              .map(Channel::name)
              .collect(Collectors.toCollection(HashSet::new));
      names.addAll(ScopeCheck.named(rows.routes(connection)));
      return route(connection, ScopeCheck.routes(routes, names), by);
    });
  }

  List<Route> route(Connection connection, List<Route> checked, Actor by) throws SQLException {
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
      for (Channel channel : rows.all(connection)) {
        before(connection, channel.name())
            .map(target -> exported(channel.name(), target))
            .ifPresent(named::add);
      }
      List<@Nullable Route> routes = new ArrayList<>(rows.routes(connection));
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
  public DeclaredBeside declared(AlertingForm form, boolean prune) {
    return new DeclaredChannels(form, prune, transactions, rows, this);
  }

  @Override
  public List<Hearer> hearers(@Nullable String kind, @Nullable String cluster) {
    AlertKind row = ScopeCheck.kind(kind);
    Optional<Cluster> about = Optional.ofNullable(cluster).map(this::known);
    Instant now = time.now();
    Alert alert =
        new Alert(
            ids.next(),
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
      List<String> names = rows.all(connection).stream().map(Channel::name).toList();
      RouteTable routeTable = RouteTable.among(Set.copyOf(names), rows.routes(connection));
      if (row.id().equals(AlertTable.DATABASE_AWAY)) {
        // Routes cannot be read during a control database outage.
        return names.stream().map(name -> new Hearer(name, 0)).toList();
      }
      if (Notices.silences(rows.silences(connection, now), about.stream().toList()).stream()
          .anyMatch(silence -> silence.covers(alert, now))) {
        return List.of();
      }
      return names.stream()
          .flatMap(name ->
              routeTable.patience(alert, name).stream()
                  .map(patience -> new Hearer(name, Math.toIntExact(patience.toMinutes()))))
          .sorted(Comparator.comparing(Hearer::afterMinutes).thenComparing(Hearer::channel))
          .toList();
    });
  }

  private Cluster known(String cluster) {
    return clusters
        .apply(cluster)
        .orElseThrow(() -> new InvalidInputException("cluster", "is not a monitored cluster"));
  }

  @Override
  public List<Silence> silences() {
    return transactions.run(connection -> rows.silences(connection, time.now())).stream()
        .filter(Notices::isOrdered)
        .toList();
  }

  @Override
  public Silence silence(@Nullable SilenceForm form, Actor by) {
    if (form == null) {
      throw new InvalidInputException("", "The request has no body. Send minutes and a reason.");
    }
    Integer minutes = form.minutes();
    if (minutes == null || minutes < 1 || minutes > LONGEST_SILENCE.toMinutes()) {
      throw new InvalidInputException(
          "minutes", "is required: a whole number from 1 to " + LONGEST_SILENCE.toMinutes());
    }
    String reason = Reasons.required(form.reason());
    Instant now = time.now();
    Silence silence =
        new Silence(
            ids.next(),
            ScopeCheck.silenced(form.matching()),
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
