package org.failoverdashboard.alerting.api;

import java.util.List;
import java.util.UUID;
import org.failoverdashboard.regions.api.edits.InventoryEdit.DeclaredBeside;
import org.failoverdashboard.regions.api.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * Who is told of alerts, and who is not for a while. Whatever cannot be taken is refused with
 * {@link org.failoverdashboard.regions.api.errors.InvalidInputException}, what is not there with
 * {@link org.failoverdashboard.regions.api.errors.NotInInventoryException}.
 */
public interface Channels {
  /** What came of a test; what was said is a sentence. */
  record Tried(boolean taken, String said) {}

  /** By name. */
  List<Channel> all();

  /**
   * Makes a channel, or changes the one of that name: what is left out stays as it was, unless the
   * address is at another host, which gets to know no secret of the last one. Who is new there
   * hears of all that is open.
   */
  Channel save(String name, @Nullable ChannelForm form, Actor by);

  void delete(String name, Actor by);

  /** Sends something there now, and waits for the answer. */
  Tried test(String name, Actor by);

  List<Route> routes();

  /** Puts these in the place of all there are. */
  List<Route> route(@Nullable List<@Nullable Route> routes, Actor by);

  /** Channels and routes as a document declares them, without what may be a secret. */
  AlertingForm export();

  /**
   * What a document declares, for the import that it belongs to.
   *
   * @param prune whether channels that it does not name are deleted, if it lists channels
   */
  DeclaredBeside declared(AlertingForm form, boolean prune);

  /**
   * Who would hear of an alert of that kind now, the first first; nobody while it is silenced.
   *
   * @param kind an id of docs/alerts.md
   * @param cluster which one it would be about; null for none
   */
  List<Hearer> hearers(@Nullable String kind, @Nullable String cluster);

  /** Those that have not ended, the first to end first. */
  List<Silence> silences();

  Silence silence(@Nullable SilenceForm form, Actor by);

  /** Ends it now. */
  void endSilence(UUID id, Actor by);

  /**
   * A channel that would hear of an alert.
   *
   * @param afterMinutes 0 at once; otherwise when nobody has said by then that they look after it
   */
  record Hearer(String channel, int afterMinutes) {}
}
