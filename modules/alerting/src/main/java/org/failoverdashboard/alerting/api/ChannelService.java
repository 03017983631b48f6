package org.failoverdashboard.alerting.api;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.edits.InventoryEdit.ImportSection;
import org.jspecify.annotations.Nullable;

/**
 * Manages notification channels, routes and silences. Invalid input causes {@link
 * org.failoverdashboard.common.errors.InvalidInputException}; an unknown name or id causes {@link
 * org.failoverdashboard.regions.api.errors.NotInInventoryException}.
 */
public interface ChannelService {
  /** The result of a test notification: whether it was accepted, and a readable message. */
  record ChannelTestResult(boolean taken, String said) {}

  /** Returns all channels, sorted by name. */
  List<NotificationChannel> all();

  /**
   * Creates or updates a channel. Omitted fields keep their values unless the host changes, so that
   * a secret is never sent to another host. New recipients are notified of all open alerts.
   */
  NotificationChannel save(String name, @Nullable ChannelForm form, Actor actor);

  /** Refuses while a route uses the channel, because that route would no longer apply. */
  void delete(String name, Actor actor);

  /** Sends a test notification and waits for the response. */
  ChannelTestResult test(String name, Actor actor);

  /** Returns the channels whose current address has accepted no notification yet. */
  List<String> untested();

  List<AlertRoute> routes();

  /** Returns a warning for each name in these routes that matches nothing in the inventory. */
  List<String> routeWarnings(List<AlertRoute> routes);

  /**
   * Replaces all routes.
   *
   * @param shown the {@link org.failoverdashboard.common.PreviewDigest} of the routes that the user
   *     saw; null replaces any
   */
  List<AlertRoute> replaceRoutes(
      @Nullable List<@Nullable AlertRoute> routes, @Nullable String shown, Actor actor);

  /** Exports channels and routes in document form, without secrets. */
  AlertingForm export();

  /**
   * Prepares the alerting part of an inventory import.
   *
   * @param prune whether to delete channels that are missing from the document's channel list
   */
  ImportSection prepareImport(AlertingForm form, boolean prune);

  /**
   * Returns the channels that such an alert would notify now, earliest first. The list is empty if
   * the alert would be silenced.
   *
   * @param kind an id from docs/reference/alerts.md
   * @param cluster the affected cluster, or null
   */
  List<AlertRecipient> recipients(@Nullable String kind, @Nullable String cluster);

  /** Returns the unexpired silences, earliest expiry first. */
  List<AlertSilence> silences();

  /** Returns the state of those open alerts that a silence or maintenance mutes, by their id. */
  Map<UUID, SilencedAlert> silenced(List<Alert> openAlerts);

  AlertSilence silence(@Nullable SilenceForm form, Actor actor);

  /** Expires a silence immediately. */
  void endSilence(UUID id, Actor actor);

  /**
   * A channel that an alert would notify.
   *
   * @param afterMinutes the escalation delay for an unacknowledged alert; 0 means immediately
   */
  record AlertRecipient(String channel, int afterMinutes) {}
}
