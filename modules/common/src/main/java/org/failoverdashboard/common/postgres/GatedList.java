package org.failoverdashboard.common.postgres;

import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.secrets.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * A managed {@code synchronous_standby_names} that includes the lease gate, which confirms WAL but
 * stores none.
 *
 * <p>The gate's name holds the limit, the position of the local standby among the sorted names, and
 * a digest of those names. The list is therefore the gate's whole configuration, and a gate that
 * was started for another list does not count.
 *
 * @param local the standby in the primary's failure domain; null if there is none. Two would
 *     confirm commits without the gate
 * @param distant the standbys in other failure domains, sorted; at least one
 * @param limitBytes how far acknowledged WAL may be ahead of the most advanced distant standby
 */
public record GatedList(@Nullable String local, List<String> distant, long limitBytes) {
  /** Begins the {@code application_name} of every gate. No node name contains a colon. */
  public static final String GATE_PREFIX = "failover-dashboard: gate ";

  /** The temporary slot that admits one gate at a time. It retains no WAL. */
  public static final String GATE_SLOT = "failover_dashboard_gate";

  private static final Pattern GATE_PATTERN =
      Pattern.compile(GATE_PREFIX + "(\\d{1,18}) (\\d{1,3}) [0-9a-f]+");

  /** Keeps the name within PostgreSQL's 63 bytes. */
  private static final int DIGEST_BYTES = 6;

  public GatedList {
    distant = distant.stream().distinct().sorted().toList();
  }

  public static boolean isGate(String applicationName) {
    return applicationName.startsWith(GATE_PREFIX);
  }

  /** Returns the list that has exactly these {@link #names}, if there is one. */
  public static Optional<GatedList> of(Collection<String> names) {
    List<String> gates = names.stream().filter(GatedList::isGate).distinct().toList();
    Matcher gate = GATE_PATTERN.matcher(gates.size() == 1 ? gates.getFirst() : "");
    if (!gate.matches()) {
      return Optional.empty();
    }
    List<String> standbys = names.stream().filter(it -> !isGate(it)).distinct().sorted().toList();
    int localNumber = Integer.parseInt(gate.group(2));
    String local =
        localNumber >= 1 && localNumber <= standbys.size() ? standbys.get(localNumber - 1) : null;
    List<String> distant = standbys.stream().filter(it -> !it.equals(local)).toList();
    return Optional.of(new GatedList(local, distant, Long.parseLong(gate.group(1))))
        .filter(it -> !distant.isEmpty() && it.gateName().equals(gate.group()));
  }

  /** Returns empty for any other value of {@code synchronous_standby_names}. */
  public static Optional<GatedList> parse(String setting) {
    return setting.contains(GATE_PREFIX)
        ? of(ManagedStandbyNames.quotedNames(setting)).filter(it -> it.setting().equals(setting))
        : Optional.empty();
  }

  /** Returns the sorted names of the members that store WAL. */
  public List<String> standbys() {
    return Stream.concat(Stream.ofNullable(local), distant.stream()).sorted().toList();
  }

  /** Returns the standbys and the gate. */
  public List<String> names() {
    return Stream.concat(standbys().stream(), Stream.of(gateName())).toList();
  }

  public String gateName() {
    List<String> standbys = standbys();
    return GATE_PREFIX
        + limitBytes
        + " "
        + (local == null ? 0 : standbys.indexOf(local) + 1)
        + " "
        + HexFormat.of().formatHex(Sha256.of(String.join(",", standbys)), 0, DIGEST_BYTES);
  }

  /** Every commit needs the gate or a distant standby, and one more member if there is a local. */
  public String setting() {
    return Stream.concat(names().stream(), Stream.of(ManagedStandbyNames.MARKER))
        .collect(Collectors.joining("\", \"", local == null ? "ANY 1 (\"" : "ANY 2 (\"", "\")"));
  }
}
