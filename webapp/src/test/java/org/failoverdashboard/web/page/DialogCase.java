package org.failoverdashboard.web.page;

import java.util.List;
import java.util.Map;

/**
 * A dialog, and how to open it. Most of the buttons appear only during a fault, so the test adds
 * its own, which the page's delegated listeners handle.
 *
 * @param source the class, file or element id that defines it
 * @param path the page
 * @param container the selector of the element that gets the button
 * @param button the attributes of the button
 */
record DialogCase(
    String source, Binding binding, String path, String container, Map<String, String> button) {

  /** How a request names what the user saw. */
  enum Binding {
    /** It has the digest of the preview. */
    PREVIEW,
    /** Its path names the subject, which does not exist in this test. */
    SUBJECT,
    /** It creates something that does not depend on any state. */
    INDEPENDENT,
    /** The dialog sends no request. */
    NO_REQUEST
  }

  static final String UNKNOWN_ID = "0194f7a0-0000-7000-8000-000000000001";

  private static final String CLUSTER = "/clusters/orders";
  private static final String REGION = "/regions/eu-central-1";

  static List<DialogCase> all(String node) {
    return List.of(
        of("search", Binding.NO_REQUEST, CLUSTER, "search"),
        of("keys", Binding.NO_REQUEST, CLUSTER, "keys"),
        of("display", Binding.NO_REQUEST, CLUSTER, "display"),
        of("past", Binding.NO_REQUEST, CLUSTER, "past"),
        of("order.js", Binding.PREVIEW, CLUSTER, "switchover"),
        of("order.js", Binding.PREVIEW, CLUSTER, "drill"),
        of("order.js", Binding.PREVIEW, CLUSTER, "failover"),
        of("order.js", Binding.PREVIEW, CLUSTER, "adopt"),
        of("order.js", Binding.PREVIEW, CLUSTER, "commit-alone"),
        of("SetSwitchover", Binding.PREVIEW, CLUSTER, "set"),
        of("Pause", Binding.PREVIEW, CLUSTER, "pause"),
        of("Maintenance", Binding.PREVIEW, CLUSTER, "maintenance"),
        of("TakeOver", Binding.PREVIEW, CLUSTER, "take-over"),
        of("DismissArchiveGap", Binding.PREVIEW, CLUSTER, "dismiss-archive-gap"),
        of("Release", Binding.PREVIEW, CLUSTER, "release"),
        of("AcceptNoArchiving", Binding.SUBJECT, CLUSTER, "accept-no-archiving"),
        job("Restart", Binding.PREVIEW, "restart", ""),
        job("Rebuild", Binding.PREVIEW, "rebuild", node),
        job("RetryRejoin", Binding.SUBJECT, "rejoin", node),
        job("JobAction", Binding.SUBJECT, "cancel", UNKNOWN_ID),
        job("JobAction", Binding.SUBJECT, "resume", UNKNOWN_ID),
        new DialogCase(
            "CallOff",
            Binding.SUBJECT,
            CLUSTER,
            "#appointments:has([data-do=call-off])",
            Map.of("data-do", "call-off", "value", UNKNOWN_ID)),
        new DialogCase(
            "approvals.js",
            Binding.PREVIEW,
            CLUSTER,
            "#approvals",
            Map.of("data-do", "approval", "value", UNKNOWN_ID)),
        new DialogCase(
            "DismissDependent",
            Binding.SUBJECT,
            CLUSTER + "/clients",
            "#dependents",
            Map.of("data-dismiss", UNKNOWN_ID, "data-description", "a client")),
        of("MoveOrder", Binding.PREVIEW, REGION, "evacuate"),
        of("MoveOrder", Binding.PREVIEW, REGION, "drill"),
        of("MoveOrder", Binding.PREVIEW, REGION, "return"),
        of("confirmation.js", Binding.NO_REQUEST, REGION, "retry"),
        new DialogCase(
            "Silence",
            Binding.INDEPENDENT,
            "/alerts",
            "[data-alert]",
            Map.of("data-do", "silence")),
        new DialogCase(
            "Silence",
            Binding.INDEPENDENT,
            CLUSTER,
            "body",
            Map.of("data-do", "silence-cluster", "value", "orders")),
        of("Silence", Binding.INDEPENDENT, "/alerts", "new-silence"));
  }

  private static DialogCase of(String source, Binding binding, String path, String action) {
    return new DialogCase(source, binding, path, "body", Map.of("data-do", action));
  }

  private static DialogCase job(String source, Binding binding, String action, String value) {
    return new DialogCase(
        source, binding, CLUSTER, "body", Map.of("data-job-action", action, "value", value));
  }

  String name() {
    return source
        + "-"
        + button.getOrDefault("data-do", button.getOrDefault("data-job-action", ""));
  }
}
