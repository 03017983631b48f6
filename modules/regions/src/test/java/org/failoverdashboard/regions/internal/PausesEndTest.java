package org.failoverdashboard.regions.internal;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.enterprise.event.Event;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor.PauseRequested;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.Test;

/**
 * Tests that listeners are notified when a pause expires, and that they cannot block the expiry.
 */
class PausesEndTest {
  private final List<String> log = new ArrayList<>();
  private final StoredInventoryEditor editor = new StoredInventoryEditor();

  @Test
  void reportsAllExpiredPausesDespiteListenerFailure() {
    editor.cache = new QueryCache(new SystemTime());
    editor.store =
        new InventoryStore() {
          @Override
          List<InventoryEdit> endExpiredSuspensions(Actor actor) {
            log.add("ended");
            return List.of(
                new InventoryEdit.Pause("silent", false, "it is over"),
                new InventoryEdit.Maintenance("silent", "n1", false, "it is over"),
                new InventoryEdit.Pause("other", false, "it is over"));
          }
        };
    editor.database =
        fake(ControlDatabase.class, (_, method, _) -> method.getName().equals("migrated"));
    editor.inventory =
        fake(
            Inventory.class,
            (_, method, arguments) ->
                method.getName().equals("cluster")
                    ? Optional.of(cluster((String) arguments[0]))
                    : null);
    editor.pauseEvents =
        fake(Event.class, (_, _, arguments) -> recordPause((PauseRequested) arguments[0]));

    editor.endExpiredSuspensions();

    assertThat(log).containsExactly("ended", "silent paused=false", "other paused=false");
  }

  private Object recordPause(PauseRequested request) {
    log.add(request.cluster().name() + " paused=" + request.paused());
    if (request.cluster().name().equals("silent")) {
      throw new InventoryConflictException("", "no response");
    }
    return request;
  }

  private static Cluster cluster(String name) {
    ClusterId id = new ClusterId(new UUID(0, 1));
    return new Cluster(id, name, Policy.DEFAULT, List.of(), 1, null, false, 1);
  }

  @SuppressWarnings("unchecked") // an event of any type is fired in the same way
  private static <T> T fake(Class<?> type, InvocationHandler handler) {
    return (T) Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }
}
