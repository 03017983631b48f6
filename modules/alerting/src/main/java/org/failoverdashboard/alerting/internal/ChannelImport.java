package org.failoverdashboard.alerting.internal;

import static java.util.stream.Collectors.toCollection;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.AlertingForm;
import org.failoverdashboard.alerting.api.AlertingForm.NamedChannel;
import org.failoverdashboard.alerting.api.ChannelForm;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.alerting.domain.AlertScopeValidator;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.regions.api.edits.InventoryChange.Action;
import org.failoverdashboard.regions.api.edits.InventoryChange.FieldChange;
import org.failoverdashboard.regions.api.edits.InventoryChange.What;
import org.failoverdashboard.regions.api.edits.InventoryEdit.ImportSection;
import org.jspecify.annotations.Nullable;

/**
 * Imports the channels and routes of an inventory document, with the same validation as the REST
 * API.
 */
final class ChannelImport implements ImportSection {
  private static final String PLACE = "alerting.";

  /** The desired state of a channel. */
  private record Wanted(
      String name, ChannelForm sent, Optional<ChannelTarget> before, ChannelTarget target) {
    private static List<FieldChange> reset(
        String field, @Nullable String sent, String from, String to) {
      return sent == null && !from.isEmpty() && !from.equals(to)
          ? List.of(new FieldChange(field, "(hidden)", to.isEmpty() ? null : "(default)", true))
          : List.of();
    }

    boolean changes() {
      return before.filter(target::equals).isEmpty();
    }

    InventoryChange change() {
      Action action =
          before.isEmpty() ? Action.CREATED : changes() ? Action.CHANGED : Action.UNCHANGED;
      String is = ChannelValidator.shown(target);
      String was = before.map(ChannelValidator::shown).orElse(null);
      List<FieldChange> fields = new ArrayList<>();
      fields.add(
          is.equals(was)
              ? new FieldChange("secret", null, "(address or secret changed)")
              : new FieldChange("address", was, is));
      before.ifPresent(old -> {
        // Omitted credentials are not carried over to another server or user.
        fields.addAll(reset("secret", sent.secret(), old.secret(), target.secret()));
        fields.addAll(reset("user", sent.user(), old.user(), target.user()));
        fields.addAll(reset("sender", sent.sender(), old.sender(), target.sender()));
      });
      return new InventoryChange(
          What.CHANNEL, name, action, action == Action.UNCHANGED ? List.of() : fields);
    }
  }

  /**
   * The changes to apply.
   *
   * @param routes null if the routes are unchanged
   */
  private record Plan(
      List<Wanted> channels,
      List<String> deleted,
      List<AlertRoute> before,
      @Nullable List<AlertRoute> routes) {
    boolean reroutes() {
      return routes != null && !routes.equals(before);
    }
  }

  private final AlertingForm form;
  private final boolean prune;
  private final AlertTransactions transactions;
  private final ChannelRows rows;
  private final StoredChannels channels;

  ChannelImport(
      AlertingForm form,
      boolean prune,
      AlertTransactions transactions,
      ChannelRows rows,
      StoredChannels channels) {
    this.form = form;
    this.prune = prune;
    this.transactions = transactions;
    this.rows = rows;
    this.channels = channels;
  }

  @Override
  public List<InventoryChange> changes() {
    Plan plan = transactions.run(this::plan);
    refuseForbidden(plan);
    List<InventoryChange> changes = new ArrayList<>();
    plan.channels().stream().map(Wanted::change).forEach(changes::add);
    plan.deleted().stream()
        .map(name -> new InventoryChange(What.CHANNEL, name, Action.DELETED, List.of()))
        .forEach(changes::add);
    if (plan.routes() != null) {
      changes.add(
          new InventoryChange(
              What.ROUTES,
              "of alerts",
              plan.reroutes() ? Action.CHANGED : Action.UNCHANGED,
              plan.reroutes()
                  ? List.of(
                      new FieldChange(
                          "routes", rows.toJson(plan.before()), rows.toJson(plan.routes())))
                  : List.of()));
    }
    return changes;
  }

  /** Runs outside a transaction because it performs DNS lookups. */
  private void refuseForbidden(Plan plan) {
    List<Violation> forbidden = new ArrayList<>();
    for (int i = 0; i < plan.channels().size(); i++) {
      String field = at(i) + "address";
      NotificationSender.refusal(plan.channels().get(i).target())
          .map(reason -> new Violation(field, reason))
          .ifPresent(forbidden::add);
    }
    InvalidInputException.throwIfAny(forbidden);
  }

  @Override
  public void write(Connection connection, Actor by) throws SQLException {
    // Uses the same lock order as delivery: channels first, then events.
    Sql.execute(connection, "select from alert_channel order by name for update");
    Plan plan = plan(connection);
    for (Wanted wanted : plan.channels()) {
      if (wanted.changes()) {
        channels.save(connection, wanted.name(), wanted.target(), wanted.before(), by);
      }
    }
    for (String name : plan.deleted()) {
      channels.delete(connection, name, by);
    }
    List<AlertRoute> routes = plan.routes();
    if (routes != null && plan.reroutes()) {
      channels.route(connection, routes, by);
    }
  }

  private Plan plan(Connection connection) throws SQLException {
    List<Violation> wrong = new ArrayList<>();
    List<@Nullable NamedChannel> declared = Objects.requireNonNullElse(form.channels(), List.of());
    List<Wanted> wanted = new ArrayList<>();
    Set<String> named = new LinkedHashSet<>();
    for (int i = 0; i < declared.size(); i++) {
      NamedChannel channel = declared.get(i);
      try {
        Wanted read = wanted(connection, channel);
        if (!named.add(read.name())) {
          wrong.add(new Violation(at(i) + "name", read.name() + " is listed more than once"));
        }
        wanted.add(read);
      } catch (InvalidInputException refused) {
        wrong.addAll(below(at(i), refused));
      }
    }
    Set<String> there =
        rows.all(connection).stream()
            .map(NotificationChannel::name)
            .collect(toCollection(LinkedHashSet::new));
    List<String> deleted =
        prune && form.channels() != null
            ? there.stream().filter(name -> !named.contains(name)).toList()
            : List.of();
    List<AlertRoute> before = rows.routes(connection);
    there.addAll(AlertScopeValidator.named(before));
    deleted.forEach(there::remove);
    there.addAll(named);
    List<AlertRoute> routes = null;
    try {
      routes = form.routes() == null ? null : AlertScopeValidator.routes(form.routes(), there);
    } catch (InvalidInputException refused) {
      wrong.addAll(below(PLACE + "routes", refused));
    }
    InvalidInputException.throwIfAny(wrong);
    return new Plan(wanted, deleted, before, routes);
  }

  private Wanted wanted(Connection connection, @Nullable NamedChannel channel) throws SQLException {
    String name = channel == null || channel.name() == null ? "" : channel.name();
    ChannelValidator.name(name);
    Optional<ChannelTarget> before = channels.before(connection, name);
    ChannelForm sent = Objects.requireNonNull(channel).form();
    return new Wanted(
        name,
        sent,
        before,
        ChannelValidator.read(before.map(it -> ChannelValidator.completed(sent, it)).orElse(sent)));
  }

  private static String at(int channel) {
    return PLACE + "channels[" + channel + "].";
  }

  private static List<Violation> below(String place, InvalidInputException refused) {
    return refused.violations().stream()
        .map(violation -> new Violation(place + violation.field(), violation.reason()))
        .toList();
  }
}
