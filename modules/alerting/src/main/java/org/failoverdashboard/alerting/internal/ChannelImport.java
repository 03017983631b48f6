package org.failoverdashboard.alerting.internal;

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
  private static final String FIELD_PREFIX = "alerting.";

  /** The desired state of a channel. */
  private record Wanted(
      String name, ChannelForm sent, Optional<ChannelTarget> before, ChannelTarget target) {
    private static List<FieldChange> describeReset(
        String field, @Nullable String submittedValue, String from, String to) {
      return submittedValue == null && !from.isEmpty() && !from.equals(to)
          ? List.of(new FieldChange(field, "(hidden)", to.isEmpty() ? null : "(default)", true))
          : List.of();
    }

    boolean hasChanges() {
      return before.filter(target::equals).isEmpty();
    }

    InventoryChange toInventoryChange() {
      Action action =
          before.isEmpty() ? Action.CREATED : hasChanges() ? Action.CHANGED : Action.UNCHANGED;
      String newDestination = ChannelValidator.formatDestination(target);
      String oldDestination = before.map(ChannelValidator::formatDestination).orElse(null);
      List<FieldChange> fields = new ArrayList<>();
      fields.add(
          newDestination.equals(oldDestination)
              ? new FieldChange("secret", null, "(address or secret changed)")
              : new FieldChange("address", oldDestination, newDestination));
      before.ifPresent(oldTarget -> {
        // Omitted credentials are not carried over to another server or user.
        fields.addAll(describeReset("secret", sent.secret(), oldTarget.secret(), target.secret()));
        fields.addAll(describeReset("user", sent.user(), oldTarget.user(), target.user()));
        fields.addAll(describeReset("sender", sent.sender(), oldTarget.sender(), target.sender()));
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
    boolean changesRoutes() {
      return routes != null && !routes.equals(before);
    }
  }

  private final AlertingForm form;
  private final boolean pruneChannels;
  private final AlertTransactions transactions;
  private final ChannelRows rows;
  private final StoredChannels channels;

  ChannelImport(
      AlertingForm form,
      boolean pruneChannels,
      AlertTransactions transactions,
      ChannelRows rows,
      StoredChannels channels) {
    this.form = form;
    this.pruneChannels = pruneChannels;
    this.transactions = transactions;
    this.rows = rows;
    this.channels = channels;
  }

  @Override
  public List<InventoryChange> changes() {
    Plan plan = transactions.run(this::planImport);
    rejectForbiddenAddresses(plan);
    List<InventoryChange> changes = new ArrayList<>();
    plan.channels().stream().map(Wanted::toInventoryChange).forEach(changes::add);
    plan.deleted().stream()
        .map(name -> new InventoryChange(What.CHANNEL, name, Action.DELETED, List.of()))
        .forEach(changes::add);
    if (plan.routes() != null) {
      changes.add(
          new InventoryChange(
              What.ROUTES,
              "of alerts",
              plan.changesRoutes() ? Action.CHANGED : Action.UNCHANGED,
              plan.changesRoutes()
                  ? List.of(
                      new FieldChange(
                          "routes", rows.toJson(plan.before()), rows.toJson(plan.routes())))
                  : List.of()));
    }
    return changes;
  }

  /** Runs outside a transaction because it performs DNS lookups. */
  private void rejectForbiddenAddresses(Plan plan) {
    List<Violation> violations = new ArrayList<>();
    for (int i = 0; i < plan.channels().size(); i++) {
      String field = fieldPrefix(i) + "address";
      NotificationSender.findForbiddenReason(plan.channels().get(i).target())
          .map(reason -> new Violation(field, reason))
          .ifPresent(violations::add);
    }
    InvalidInputException.throwIfAny(violations);
  }

  @Override
  public void write(Connection connection, Actor actor) throws SQLException {
    rows.lockRoutes(connection);
    // Uses the same lock order as delivery: channels first, then events.
    Sql.execute(connection, "select from alert_channel order by name for update");
    Plan plan = planImport(connection);
    for (Wanted wanted : plan.channels()) {
      if (wanted.hasChanges()) {
        channels.save(connection, wanted.name(), wanted.target(), wanted.before(), actor);
      }
    }
    for (String channelName : plan.deleted()) {
      channels.delete(connection, channelName, actor);
    }
    List<AlertRoute> routes = plan.routes();
    if (routes != null && plan.changesRoutes()) {
      channels.saveRoutes(connection, routes, actor);
    }
  }

  private Plan planImport(Connection connection) throws SQLException {
    List<Violation> violations = new ArrayList<>();
    List<@Nullable NamedChannel> declaredChannels =
        Objects.requireNonNullElse(form.channels(), List.of());
    List<Wanted> wanted = new ArrayList<>();
    Set<String> declaredNames = new LinkedHashSet<>();
    for (int i = 0; i < declaredChannels.size(); i++) {
      NamedChannel channel = declaredChannels.get(i);
      try {
        Wanted desiredChannel = parseChannel(connection, channel);
        if (!declaredNames.add(desiredChannel.name())) {
          violations.add(
              new Violation(
                  fieldPrefix(i) + "name", desiredChannel.name() + " is listed more than once"));
        }
        wanted.add(desiredChannel);
      } catch (InvalidInputException e) {
        violations.addAll(prefixViolations(fieldPrefix(i), e));
      }
    }
    Set<String> existingNames = new LinkedHashSet<>(rows.names(connection));
    List<String> namesToDelete =
        pruneChannels && form.channels() != null
            ? existingNames.stream().filter(name -> !declaredNames.contains(name)).toList()
            : List.of();
    List<AlertRoute> previousRoutes = rows.routes(connection);
    existingNames.addAll(AlertScopeValidator.named(previousRoutes));
    namesToDelete.forEach(existingNames::remove);
    existingNames.addAll(declaredNames);
    List<AlertRoute> routes = null;
    try {
      routes =
          form.routes() == null ? null : AlertScopeValidator.routes(form.routes(), existingNames);
    } catch (InvalidInputException e) {
      violations.addAll(prefixViolations(FIELD_PREFIX + "routes", e));
    }
    if (form.routes() == null) {
      for (String name : namesToDelete) {
        AlertScopeValidator.findUse(name, previousRoutes)
            .ifPresent(reason -> violations.add(new Violation("", reason)));
      }
    }
    InvalidInputException.throwIfAny(violations);
    return new Plan(wanted, namesToDelete, previousRoutes, routes);
  }

  private Wanted parseChannel(Connection connection, @Nullable NamedChannel channel)
      throws SQLException {
    String name = channel == null || channel.name() == null ? "" : channel.name();
    ChannelValidator.validateName(name);
    Optional<ChannelTarget> storedTarget = channels.findStoredTarget(connection, name);
    ChannelForm channelForm = Objects.requireNonNull(channel).form();
    return new Wanted(
        name,
        channelForm,
        storedTarget,
        ChannelValidator.validate(
            storedTarget
                .map(it -> ChannelValidator.fillOmittedFields(channelForm, it))
                .orElse(channelForm)));
  }

  private static String fieldPrefix(int channel) {
    return FIELD_PREFIX + "channels[" + channel + "].";
  }

  private static List<Violation> prefixViolations(String prefix, InvalidInputException e) {
    return e.violations().stream()
        .map(violation -> new Violation(prefix + violation.field(), violation.reason()))
        .toList();
  }
}
