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
import org.jspecify.annotations.Nullable;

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
  @Inject private DisplayFormat displayFormat;
  @Inject private PermissionHolders holders;
  @Inject private Inventory inventory;
  @Inject private Time time;

  public List<User> getUsers() {
    return userService.all();
  }

  /** Returns the action selected for the access review, or an empty string. */
  public String getDeed() {
    return InventoryPage.requestParameter("could");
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

  /** Returns warnings about group permissions that refer to unknown clusters. */
  public List<String> getMistakes() {
    return holders.groupsWithoutClusters();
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
    return user.mustChange() ? temporaryPasswordStatus(user.passwordEndsAt()) : "active";
  }

  private String temporaryPasswordStatus(@Nullable Instant expiresAt) {
    if (expiresAt == null) {
      return "must change password";
    }
    return time.now().isBefore(expiresAt)
        ? "must change password by " + displayFormat.utc(expiresAt)
        : "temporary password expired: set a new one";
  }
}
