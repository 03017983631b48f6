package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.Supplier;
import org.failoverdashboard.client.JsonTrees;

/**
 * What a takeover from Patroni would mean.
 *
 * @param takesOver whether the plan takes over, or only starts monitoring
 * @param protection which system protected the cluster at the inspection
 * @param currentProtection inspects that again
 * @param readiness the findings that would remain, or why they are unknown
 * @param problems what prevents a takeover
 */
public record PatroniAssessment(
    boolean takesOver,
    String protection,
    Supplier<String> currentProtection,
    List<String> translations,
    List<String> losses,
    List<String> readiness,
    List<String> problems) {
  ObjectNode toJson() {
    ObjectNode result = JsonTrees.object().put("protection", protection);
    translations.forEach(result.putArray("translations")::add);
    losses.forEach(result.putArray("losses")::add);
    readiness.forEach(result.putArray("readiness")::add);
    problems.forEach(result.putArray("problems")::add);
    return result;
  }

  @Override
  public String toString() {
    return "\n"
        + protection
        + "\n"
        + section("Patroni's settings translate like this", translations)
        + section("What a takeover ends or weakens", losses)
        + section("Readiness after a takeover", readiness)
        + section("What prevents a takeover", problems);
  }

  private static String section(String title, List<String> lines) {
    return lines.isEmpty() ? "" : "\n" + title + ":\n   - " + String.join("\n   - ", lines) + "\n";
  }
}
