package org.failoverdashboard.launcher;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.regions.api.hooks.HookSettings;

/**
 * The settings that the members of a group share. A joining member stores them in its data
 * directory, below its own settings in precedence.
 */
public final class GroupSettings {
  static final String FILE_NAME = "group.conf";
  private static final String FILE_SUFFIX = "_FILE";

  /** Each host has its own files, which usually have the same names. */
  private static final Set<Setting> CERTIFICATE =
      EnumSet.of(Setting.HTTPS_CERTIFICATE_FILE, Setting.HTTPS_KEY_FILE);

  private static final Set<Setting> SHARED = shared();

  private GroupSettings() {}

  private static Set<Setting> shared() {
    Set<Setting> settings = EnumSet.range(Setting.PUBLIC_URL, Setting.WEBHOOK_EVENTS);
    settings.removeAll(EnumSet.range(Setting.HISTORY_JOURNAL, Setting.HISTORY_WAITING_SAMPLES));
    // The Admin Center and the proxy belong to one host, and the previous key to one rotation.
    settings.removeAll(
        EnumSet.of(
            Setting.ADMIN_CENTER_PASSWORD,
            Setting.ALERTS_PROXY,
            Setting.ALERTS_NO_PROXY,
            Setting.SECRET_KEY_PREVIOUS));
    return settings;
  }

  /** Returns what a joining member receives. A secret that is kept in a file stays in one. */
  static Map<String, String> toSend(Map<String, String> variables) {
    Map<String, String> sent = new TreeMap<>();
    variables.forEach((name, value) -> {
      if (HookSettings.isSetting(name)
          || Setting.ofVariable(name)
              .filter(it -> SHARED.contains(it) || CERTIFICATE.contains(it))
              .isPresent()) {
        String key = variables.containsKey(name + FILE_SUFFIX) ? name + FILE_SUFFIX : name;
        sent.put(key, variables.getOrDefault(key, value));
      }
    });
    return sent;
  }

  /**
   * Returns the settings whose values must be equal. Paths may differ, and so may secrets' files.
   */
  static Map<String, String> toCompare(Map<String, String> variables) {
    return SHARED.stream()
        .filter(it -> variables.containsKey(it.variable()))
        .filter(it ->
            !it.name().matches(".*_(FILE|DIRECTORY)") && !HookSettings.isSetting(it.variable()))
        .filter(it -> !MemberInstance.COMPARED_SETTINGS.contains(it))
        .collect(
            Collectors.toMap(Setting::variable, it -> variables.getOrDefault(it.variable(), "")));
  }

  /** Returns the received settings that this host does not set itself, in either form. */
  static Map<String, String> missingFrom(Map<String, String> own, Map<String, String> received) {
    Map<String, String> missing = new TreeMap<>(received);
    missing
        .keySet()
        .removeIf(name ->
            Stream.of(name, name + FILE_SUFFIX, name.replaceFirst(FILE_SUFFIX + "$", ""))
                .anyMatch(it -> !own.getOrDefault(it, "").isBlank()));
    return missing;
  }

  /**
   * Validates and stores the settings of the inviting member.
   *
   * @return the context with those settings
   */
  public static CommandContext adopt(
      Map<String, String> received, Path dataDirectory, CommandContext context) {
    Map<String, String> added = missingFrom(context.variables(), received);
    if (Stream.of(Setting.KEYSTORE_FILE, Setting.HTTPS_CERTIFICATE_FILE)
        .anyMatch(it -> context.variables().containsKey(it.variable()))) {
      CERTIFICATE.forEach(it -> added.remove(it.variable()));
    }
    Map<String, String> variables = new HashMap<>(context.variables());
    variables.putAll(added);
    try {
      variables.putAll(SettingsLoader.readSecretFiles(added, false));
      SettingsLoader.validate(variables);
    } catch (LauncherException e) {
      throw new LauncherException(
          "This host cannot use the settings of the group, and did not join. "
              + e.getMessage()
              + " Provide the file, or set another path in this host's failover.conf.",
          e);
    }
    if (!added.isEmpty()) {
      store(added, dataDirectory.resolve(FILE_NAME), context);
    }
    return new CommandContext(context.repository(), variables, context.time(), context.console());
  }

  private static void store(Map<String, String> settings, Path file, CommandContext context) {
    StringBuilder text =
        new StringBuilder("# Received when this host joined. failover.conf takes precedence.\n");
    settings.forEach((name, value) -> text.append(name + "=\"" + value + "\"\n"));
    try {
      FileOperations.writeDurably(file, text.toString());
      context
          .console()
          .print(
              "Received %s. They are stored in %s."
                  .formatted(String.join(", ", settings.keySet()), file.toRealPath()));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot store the group's settings in " + file, e);
    }
  }
}
