package org.failoverdashboard.faults;

import java.util.Locale;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;

/** The policies of the tests, each named by what it changes. */
final class Policies {
  private Policies() {}

  /** The default with short times to wait after a start and between two failovers. */
  static Policy withShortDelays(Object... changes) {
    return withFields(withFields(Policy.FASTEST, "cool_down_ms", 3_000, "warm_up_ms", 0), changes);
  }

  /**
   * The policy with some of its fields changed, by the names under which they are declared.
   *
   * @param changes a name, then its value, and so on
   */
  static Policy withFields(Policy policy, Object... changes) {
    Policy result = policy;
    for (int i = 0; i < changes.length; i += 2) {
      String field = ((String) changes[i]).toUpperCase(Locale.ROOT);
      result = result.with(PolicyField.valueOf(field), changes[i + 1]);
    }
    return result;
  }
}
