package org.failoverdashboard.monitoring.api.observations;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;

/**
 * A parsed value of {@code synchronous_standby_names} (PostgreSQL manual, 19.6.2).
 *
 * <p>{@code FIRST n} is treated like {@code ANY n}: the first standbys change as they connect, so
 * any n of them may have a given commit.
 *
 * @param needed how many standbys a commit waits for; 0 if none
 * @param names the listed names in lower case, as PostgreSQL ignores case; {@code *} matches any
 *     receiver
 */
public record SynchronousSetting(int needed, List<String> names) {
  private static final Pattern COUNTED_LIST_PATTERN =
      Pattern.compile("(?:(any|first)\\s+)?(\\d+)\\s*\\((.*)\\)", Pattern.CASE_INSENSITIVE);

  /** A double-quoted name, in which quotes are doubled, or an unquoted name. */
  private static final Pattern NAME_PATTERN = Pattern.compile("\"((?:[^\"]|\"\")*)\"|[^\\s,\"]+");

  private static final String WILDCARD = "*";

  /** Each decision reads the setting several times. */
  private static final Map<String, SynchronousSetting> PARSED = new ConcurrentHashMap<>();

  private static final int MAX_PARSED = 10_000;

  public SynchronousSetting {
    names = List.copyOf(names);
  }

  public static SynchronousSetting of(String setting) {
    if (PARSED.size() > MAX_PARSED) {
      PARSED.clear();
    }
    return PARSED.computeIfAbsent(setting, SynchronousSetting::parse);
  }

  /**
   * Returns the standbys that commits cannot do without. A lease gate stands in for a missing local
   * standby, but confirms nothing without a distant one.
   */
  public static SynchronousSetting ofRequired(String setting) {
    return GatedList.parse(setting)
        .map(list -> new SynchronousSetting(1, list.distant()))
        .orElseGet(() -> of(setting));
  }

  private static SynchronousSetting parse(String setting) {
    String text = setting.strip();
    if (text.isEmpty()) {
      return new SynchronousSetting(0, List.of());
    }
    Matcher matcher = COUNTED_LIST_PATTERN.matcher(text);
    return matcher.matches()
        ? new SynchronousSetting(Integer.parseInt(matcher.group(2)), parseNames(matcher.group(3)))
        : new SynchronousSetting(1, parseNames(text));
  }

  /** Whether any receiver counts, including one outside the inventory. */
  public boolean anyReceiver() {
    return names.contains(WILDCARD);
  }

  /** Whether a receiver with the given name can confirm synchronous commits. */
  public boolean counts(String receiver) {
    return anyReceiver() || names.contains(receiver.toLowerCase(Locale.ROOT));
  }

  private static List<String> parseNames(String list) {
    return NAME_PATTERN
        .matcher(list)
        .results()
        .map(name -> name.group(1) == null ? name.group() : name.group(1).replace("\"\"", "\""))
        .map(name -> name.toLowerCase(Locale.ROOT))
        .filter(name -> !name.equals(ManagedStandbyNames.MARKER))
        .toList();
  }
}
