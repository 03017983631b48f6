package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.User;
import org.failoverdashboard.access.api.UserService;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.PermissionHolders;

/** Backing bean of the user list and the access review. */
@Named
@RequestScoped
public class AccessPage {
  /** Display labels by the name of the {@link PermissionHolders.PermissionCategory}. */
  private static final SequencedMap<String, String> ACTION_LABELS = new LinkedHashMap<>();

  static {
    ACTION_LABELS.put("see", "View");
    ACTION_LABELS.put("act", "Switch over, fail over, pause");
    ACTION_LABELS.put("change", "Manage inventory and access");
    ACTION_LABELS.put("audit", "Read the audit log");
  }

  @Inject private UserService userService;
  @Inject private PermissionHolders holders;
  @Inject private Inventory inventory;
  @Inject private Time time;

  public List<User> getUsers() {
    return userService.all();
  }

  /** Returns the action selected for the access review, or an empty string. */
  public String getDeed() {
    String action = InventoryPage.requestParameter("could");
    return ACTION_LABELS.containsKey(action) ? action : "";
  }

  public List<String> getDeeds() {
    return List.copyOf(ACTION_LABELS.keySet());
  }

  public String describe(String action) {
    return ACTION_LABELS.getOrDefault(action, action);
  }

  /** Returns the selected cluster, or an empty string for the entire installation. */
  public String getWhere() {
    return InventoryPage.requestParameter("on");
  }

  public List<String> getClusters() {
    return inventory.clusters().stream().map(Cluster::name).sorted().toList();
  }

  /** Returns the users, keys and groups that can perform the selected action. */
  public List<PermissionHolders.Holder> getHolders() {
    return Stream.of(PermissionHolders.PermissionCategory.values())
        .filter(permissionCategory ->
            permissionCategory.name().toLowerCase(Locale.ROOT).equals(getDeed()))
        .flatMap(permissionCategory ->
            holders.find(permissionCategory, getWhere().isEmpty() ? null : getWhere()).stream())
        .toList();
  }

  /** Returns warnings about permissions that have no effect. */
  public List<String> getMistakes() {
    return holders.reviewWarnings();
  }

  /** Describes the status of a user's account. */
  public String state(User user) {
    if (user.disabled()) {
      return "disabled";
    }
    if (user.configured()) {
      return "defined in the configuration";
    }
    if (user.provider() != null) {
      return "managed by " + user.provider();
    }
    if (!user.mustChange()) {
      return "active";
    }
    return user.passwordEndsAt() == null || hasPasswordDeadline(user)
        ? "must change password"
        : "temporary password expired: set a new one";
  }

  /** Returns whether the user can still change a temporary password that will expire. */
  public boolean hasPasswordDeadline(User user) {
    Instant expiresAt = user.passwordEndsAt();
    return !user.disabled() && expiresAt != null && time.now().isBefore(expiresAt);
  }
}
