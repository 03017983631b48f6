package org.failoverdashboard.web.sso;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.failoverdashboard.access.api.GroupRoleMapping;
import org.failoverdashboard.access.api.GroupRoleMapping.BadRoleMapException;
import org.failoverdashboard.common.settings.Setting;

/** Reads the settings common to OIDC and LDAP, and collects their validation errors. */
public final class IdentityProviderSettings {
  /** The loopback host names. */
  public static final Set<String> LOOPBACK_HOSTS = Set.of("localhost", "127.0.0.1", "[::1]");

  /** The label follows a {@code ~} in usernames, so they cannot collide with local ones. */
  private static final Pattern LABEL_PATTERN =
      Pattern.compile("[a-z0-9]([a-z0-9.-]{0,62}[a-z0-9])?");

  private final String prefix;
  private final Function<String, Optional<String>> lookup;
  private final List<String> errors = new ArrayList<>();

  /**
   * @param prefix the prefix of all variables, such as {@code FAILOVER_OIDC_}
   * @param lookup looks up a variable by its full name
   */
  public IdentityProviderSettings(String prefix, Function<String, Optional<String>> lookup) {
    this.prefix = prefix;
    this.lookup = lookup;
  }

  /** Returns the trimmed value or, if it is unset or blank, the default. */
  public Optional<String> text(String name) {
    return setting(name).text(lookup.apply(prefix + name).orElse(null)).map(String::strip);
  }

  private Setting setting(String name) {
    return Setting.ofVariable(prefix + name).orElseThrow();
  }

  /** Returns the value. If it is unset, records an error and returns an empty string. */
  public String required(String name, String advice) {
    Optional<String> value = text(name);
    if (value.isEmpty()) {
      wrong(name, "is missing: " + advice);
    }
    return value.orElse("");
  }

  /**
   * Returns the label that identifies the provider in usernames.
   *
   * @param defaultLabel the default
   */
  public String label(String defaultLabel) {
    String label = text("LABEL").orElse(defaultLabel);
    if (!LABEL_PATTERN.matcher(label).matches()) {
      wrong("LABEL", "\"" + label + "\" must be lower-case letters, digits, dots and hyphens");
    }
    return label;
  }

  /** Returns the mapping of groups to roles. */
  public GroupRoleMapping roles() {
    String text =
        required("ROLES", "map groups to roles, such as dba=admin; on-call=operator; all=viewer");
    try {
      return text.isEmpty() ? new GroupRoleMapping(Map.of()) : GroupRoleMapping.parse(text);
    } catch (BadRoleMapException bad) {
      wrong("ROLES", String.valueOf(bad.getMessage()));
      return new GroupRoleMapping(Map.of());
    }
  }

  /** How long a session may last. */
  public Duration sessionLifetime() {
    try {
      return setting("SESSION").parse(Duration.class, text("SESSION").orElseThrow());
    } catch (IllegalArgumentException e) {
      wrong(String.valueOf(e.getMessage()));
      return Duration.ZERO;
    }
  }

  /** Records an error in a variable with this prefix. */
  public void wrong(String name, String reason) {
    wrong(prefix + name + " " + reason + ".");
  }

  /** Records an error in a related setting. */
  public void wrong(String message) {
    errors.add(message);
  }

  /** Returns the recorded errors. */
  public List<String> wrong() {
    return List.copyOf(errors);
  }
}
