package org.failoverdashboard.regions.api.hooks;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.settings.Setting;

/**
 * Parses the fence, restart, route and hook commands, for the launcher's check and for the server.
 */
public final class HookSettings {

  private static final List<Setting> TIMEOUT_SETTINGS =
      List.of(Setting.FENCE_TIMEOUT, Setting.HOOK_TIMEOUT, Setting.RESTART_TIMEOUT);
  private static final String CLUSTER_SEPARATOR = "_FOR_";
  private static final Pattern CLUSTER_SUFFIX = Pattern.compile(CLUSTER_SEPARATOR + "[A-Z0-9_]+$");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{([\\w-]+)}");

  /** An empty list disables the command. */
  private final Map<String, List<String>> commands = new TreeMap<>();

  private final Map<String, Duration> timeoutsBySetting = new HashMap<>();
  private final boolean empty;

  /**
   * @param settings by environment variable name; unrelated ones are ignored
   * @throws IllegalArgumentException with a message for the user
   */
  public HookSettings(Map<String, String> settings) {
    settings.forEach((name, value) -> {
      if (isSetting(name) && !value.isBlank()) {
        hookOf(name)
            .ifPresentOrElse(
                hook -> commands.put(name, parseCommand(hook, name, value.strip())),
                () -> timeoutsBySetting.put(name, parseTimeout(name, value.strip())));
      }
    });
    commands.forEach(this::rejectFenceAsTest);
    empty =
        commands.keySet().stream().allMatch(name -> baseName(name).equals(Hook.RESTART.setting()));
  }

  /** Whether this is a command or its timeout, with or without a cluster suffix. */
  public static boolean isSetting(String name) {
    return hookOf(name).isPresent()
        || TIMEOUT_SETTINGS.stream().map(Setting::variable).anyMatch(baseName(name)::equals);
  }

  /** Whether no command takes part in failovers. */
  public boolean isEmpty() {
    return empty;
  }

  public boolean has(Hook hook, String cluster) {
    return (hook == Hook.RESTART || !empty) && !commandTemplate(hook, cluster).isEmpty();
  }

  /** Fills in the placeholders. A value never adds an argument and is not expanded again. */
  public List<String> arguments(Hook hook, String cluster, Map<String, String> values) {
    return commandTemplate(hook, cluster).stream()
        .map(argument ->
            PLACEHOLDER
                .matcher(argument)
                .replaceAll(
                    match -> Matcher.quoteReplacement(values.getOrDefault(match.group(1), ""))))
        .toList();
  }

  public Duration timeout(Hook hook, String cluster) {
    Setting setting =
        switch (hook) {
          case FENCE, FENCE_TEST -> Setting.FENCE_TIMEOUT;
          case RESTART -> Setting.RESTART_TIMEOUT;
          case BEFORE_PROMOTION, AFTER_PROMOTION, AFTER_FAILURE, ROUTE -> Setting.HOOK_TIMEOUT;
        };
    return timeoutsBySetting.getOrDefault(
        setting.variable() + clusterSuffix(cluster),
        timeoutsBySetting.getOrDefault(setting.variable(), setting.parse(Duration.class, null)));
  }

  /** Returns the commands that are set for a cluster other than the given ones. */
  public List<String> unused(List<String> clusters) {
    Set<String> clusterSuffixes =
        clusters.stream().map(HookSettings::clusterSuffix).collect(Collectors.toSet());
    return commands.keySet().stream()
        .filter(name -> !name.equals(baseName(name)))
        .filter(name -> !clusterSuffixes.contains(name.substring(baseName(name).length())))
        .toList();
  }

  /** Detects a wrong path at startup instead of during a failover. */
  public void requireExecutables() {
    commands.forEach((name, arguments) -> {
      if (!arguments.isEmpty() && !isExecutable(Path.of(arguments.getFirst()))) {
        throw new IllegalArgumentException(
            "%s: %s is not an executable file. Check the path and its permissions."
                .formatted(name, arguments.getFirst()));
      }
    });
  }

  private static boolean isExecutable(Path file) {
    return Files.isRegularFile(file) && Files.isExecutable(file);
  }

  private List<String> commandTemplate(Hook hook, String cluster) {
    // The installation's test says nothing about a cluster's own fence command.
    boolean inheritsCommand =
        hook != Hook.FENCE_TEST
            || !commands.containsKey(Hook.FENCE.setting() + clusterSuffix(cluster));
    return commands.getOrDefault(
        hook.setting() + clusterSuffix(cluster),
        inheritsCommand ? commands.getOrDefault(hook.setting(), List.of()) : List.of());
  }

  private void rejectFenceAsTest(String name, List<String> arguments) {
    if (baseName(name).equals(Hook.FENCE_TEST.setting())
        && !arguments.isEmpty()
        && commands.entrySet().stream()
            .anyMatch(other ->
                baseName(other.getKey()).equals(Hook.FENCE.setting())
                    && other.getValue().equals(arguments))) {
      throw new IllegalArgumentException(
          name
              + " is the same as a fence command and would fence healthy nodes. Use a command without effect, such as a status query.");
    }
  }

  private static String clusterSuffix(String cluster) {
    return CLUSTER_SEPARATOR + cluster.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  private static String baseName(String name) {
    return CLUSTER_SUFFIX.matcher(name).replaceFirst("");
  }

  private static Optional<Hook> hookOf(String name) {
    return Stream.of(Hook.values())
        .filter(hook -> hook.setting().equals(baseName(name)))
        .findFirst();
  }

  private static List<String> parseCommand(Hook hook, String name, String text) {
    if (text.equals("none")) {
      return List.of();
    }
    List<String> arguments = splitArguments(name, text);
    if (!arguments.getFirst().startsWith("/") || PLACEHOLDER.matcher(arguments.getFirst()).find()) {
      throw new IllegalArgumentException(
          name + " must be none, or start with an absolute path without placeholders.");
    }
    Matcher placeholders = PLACEHOLDER.matcher(text);
    while (placeholders.find()) {
      if (!hook.placeholders().contains(placeholders.group(1))) {
        throw new IllegalArgumentException(
            "%s has the unknown placeholder %s. Use one of: %s."
                .formatted(name, placeholders.group(), String.join(", ", hook.placeholders())));
      }
    }
    return arguments;
  }

  /** Splits at whitespace outside single or double quotes. There are no escapes. */
  private static List<String> splitArguments(String name, String text) {
    List<String> arguments = new ArrayList<>();
    StringBuilder argument = new StringBuilder();
    char openQuote = 0;
    for (int i = 0; i < text.length(); i++) {
      char character = text.charAt(i);
      if (openQuote == 0 ? character == '"' || character == '\'' : character == openQuote) {
        openQuote = openQuote == 0 ? character : 0;
      } else if (openQuote != 0 || !Character.isWhitespace(character)) {
        argument.append(character);
      } else if (!Character.isWhitespace(text.charAt(i - 1))) {
        arguments.add(argument.toString());
        argument.setLength(0);
      }
    }
    if (openQuote != 0) {
      throw new IllegalArgumentException(name + " has an unclosed quote.");
    }
    arguments.add(argument.toString());
    return List.copyOf(arguments);
  }

  private static Duration parseTimeout(String name, String text) {
    Setting setting = Setting.ofVariable(baseName(name)).orElseThrow();
    try {
      return setting.parse(Duration.class, text);
    } catch (IllegalArgumentException e) {
      // The catalog's message would omit the cluster suffix.
      throw new IllegalArgumentException(
          "%s must be %s, but is \"%s\".".formatted(name, setting.type().expected(), text), e);
    }
  }
}
