package org.failoverdashboard.launcher;

import java.io.IOException;
import java.nio.charset.MalformedInputException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.failoverdashboard.common.network.OutboundHttp;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.text.NameSuggestions;
import org.failoverdashboard.embedded.ControlDatabaseHosts;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.regions.api.hooks.HookSettings;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;

/**
 * Loads and validates the settings. In increasing precedence, the sources are {@code
 * failover.conf}, the environment and Liberty's Admin Center. {@link Setting} is the catalog.
 */
final class SettingsLoader {
  /** Contains {@code NAME=VALUE} lines, a format that systemd, Docker and Compose also read. */
  private static final String FILE = "failover.conf";

  private static final String DIRECTORY = "FAILOVER_CONF";
  private static final String DATA = "FAILOVER_DATA";
  private static final String IN_FILE = "_FILE";
  private static final String CERTIFICATE = "FAILOVER_HTTPS_CERTIFICATE_FILE";
  private static final String CERTIFICATE_KEY = "FAILOVER_HTTPS_KEY_FILE";

  private static final String OWN = "FAILOVER_";

  /** OpenTelemetry settings are not validated, because each release adds more. */
  private static final String TELEMETRY = "OTEL_";

  /**
   * Earlier releases accepted any name with these prefixes. Unknown ones only cause a warning, so
   * that an upgrade still starts. The application checks the values, and runs without the provider
   * if one is invalid.
   */
  private static final List<String> LENIENT_PREFIXES = List.of("FAILOVER_OIDC_", "FAILOVER_LDAP_");

  /**
   * Matches the variables that Kubernetes injects for Services whose names begin with "failover"
   * (kubernetes.io, "Service", "Environment variables").
   */
  private static final Pattern SERVICE =
      Pattern.compile(
          "FAILOVER_(\\w+_)?(SERVICE_HOST=.*|SERVICE_PORT(_\\w+)?=.*|PORT=\\w+://.*"
              + "|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?=.*)");

  private static final Map<String, Setting> KNOWN =
      Setting.configurable().stream().collect(Collectors.toMap(Setting::variable, each -> each));

  private SettingsLoader() {}

  /**
   * Merges all settings sources, including secret files.
   *
   * @param home the source checkout or the unpacked release
   * @param variables the process environment
   * @param arguments the command line; {@code --data} overrides {@code FAILOVER_DATA}
   * @param anybodys whether to skip files that this user cannot read
   */
  static Map<String, String> of(
      Path home, Map<String, String> variables, List<String> arguments, boolean anybodys) {
    Map<String, String> all = new HashMap<>();
    if (Files.isDirectory(home.resolve("lib/jre"))) {
      all.put(DATA, home.resolve("data").toString());
    }
    String given = variables.getOrDefault(DIRECTORY, "");
    String named = given.isBlank() ? null : given;
    Path conf = named == null ? home.resolve("conf") : Path.of(named);
    Path file = conf.resolve(FILE);
    if (!(anybodys && isUnreadable(file)) && (named != null || !Files.notExists(file))) {
      all.putAll(SettingAliases.resolve(read(file)));
    }
    all.putAll(SettingAliases.resolve(variables));
    int option = arguments.indexOf("--data") + 1;
    if (option > 0 && option < arguments.size()) {
      all.put(DATA, arguments.get(option));
    }
    Path data = Path.of(all.getOrDefault(DATA, home.resolve("data").toString()));
    Path ofConsole = LibertyServer.ownSettings(conf, data.resolve("liberty"));
    if (!(anybodys && isUnreadable(ofConsole))) {
      all.putAll(SettingAliases.resolve(ofConsole(ofConsole)));
    }
    all.putAll(secrets(all, anybodys));
    return all;
  }

  /**
   * Whether the file may exist but is unreadable. {@code Files.notExists} is also false when the
   * directory is inaccessible.
   */
  private static boolean isUnreadable(Path file) {
    return !Files.notExists(file) && !Files.isReadable(file);
  }

  /** Rejects invalid values before anything is started or created. */
  static void check(Map<String, String> variables) {
    try {
      new HookSettings(variables).requireExecutables();
      OutboundHttp.parse(
          variables.getOrDefault("FAILOVER_ALERTS_PROXY", ""),
          variables.getOrDefault("FAILOVER_ALERTS_NO_PROXY", ""));
      for (Setting setting : Setting.configurable()) {
        String value = variables.getOrDefault(setting.variable(), "").strip();
        if (!value.isEmpty() && !isLenient(setting.variable())) {
          setting.check(value);
        }
      }
    } catch (IllegalArgumentException invalid) {
      throw new LauncherException(String.valueOf(invalid.getMessage()), invalid);
    }
    String hosts = variables.getOrDefault(Setting.DB_HOST.variable(), "").strip();
    int port = Setting.DB_PORT.read(Integer.class, variables);
    if (!hosts.isEmpty() && ControlDatabaseHosts.parse(hosts, port).isEmpty()) {
      throw new LauncherException(
          "FAILOVER_DB_HOST must be %s, but is \"%s\"."
              .formatted(ControlDatabaseHosts.FORM, hosts));
    }
  }

  /**
   * Returns a warning for each ignored setting. Unknown environment variables do not prevent
   * startup, but are often misspellings.
   */
  static List<String> ignoredSettingWarnings(Map<String, String> variables) {
    Stream<String> halves =
        Stream.of(
                incompletePair(variables, CERTIFICATE, CERTIFICATE_KEY),
                incompletePair(variables, CERTIFICATE_KEY, CERTIFICATE),
                incompletePair(
                    variables, "FAILOVER_PATRONI_KEY_FILE", "FAILOVER_PATRONI_CERTIFICATE_FILE"))
            .flatMap(Optional::stream);
    Stream<String> unknown =
        variables.entrySet().stream()
            .filter(each -> each.getKey().startsWith(OWN) && !each.getValue().isBlank())
            .filter(each -> !isKnown(each.getKey()) && !SERVICE.matcher(each.toString()).matches())
            .map(each ->
                "Unknown setting " + each.getKey() + " is ignored." + suggestion(each.getKey()));
    return Stream.concat(unknown, halves).sorted().toList();
  }

  private static Optional<String> incompletePair(
      Map<String, String> variables, String given, String other) {
    return variables.getOrDefault(given, "").isBlank()
            || !variables.getOrDefault(other, "").isBlank()
        ? Optional.empty()
        : Optional.of("%s is ignored because %s is not set.".formatted(given, other));
  }

  private static String suggestion(String name) {
    return NameSuggestions.nearest(
            name,
            Stream.concat(
                SettingAliases.standardNames().stream(),
                Setting.configurable().stream().map(Setting::variable)))
        .map(known -> " The closest match is " + known + ".")
        .orElse("");
  }

  private static Map<String, String> read(Path file) {
    Map<String, String> settings = new HashMap<>();
    List<String> lines = lines(file, DIRECTORY);
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      int equals = line.indexOf('=');
      String name = line.substring(0, Math.max(0, equals)).strip();
      if (!isAccepted(name)) {
        throw new LauncherException(
            "%s, line %d: %s docs/reference/configuration.md lists all settings."
                .formatted(
                    file,
                    i + 1,
                    equals < 0
                        ? "expected NAME=VALUE or a comment starting with #."
                        : "unknown setting " + name + "." + suggestion(name)));
      }
      String value = unquoted(line.substring(equals + 1).strip());
      if (!value.isBlank()) {
        settings.put(name, value);
      }
    }
    return settings;
  }

  /** Reads the settings saved in Admin Center, to learn the ports and validate the values. */
  private static Map<String, String> ofConsole(Path file) {
    Map<String, String> settings = new HashMap<>();
    if (Files.notExists(file)) {
      return settings;
    }
    try {
      DocumentBuilderFactory factory = DocumentBuilderFactory.newInstance();
      factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
      DocumentBuilder builder = factory.newDocumentBuilder();
      builder.setErrorHandler(null);
      NodeList variables = builder.parse(file.toFile()).getElementsByTagName("variable");
      for (int i = 0; i < variables.getLength(); i++) {
        Element variable = (Element) variables.item(i);
        String name = variable.getAttribute("name");
        if (name.startsWith("failover.") && variable.hasAttribute("value")) {
          String setting = name.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
          if (!isAccepted(setting)) {
            throw new LauncherException(
                "%s: unknown setting %s.%s docs/reference/configuration.md lists all settings."
                    .formatted(file, name, suggestion(setting)));
          }
          settings.put(setting, variable.getAttribute("value"));
        }
      }
      return settings;
    } catch (SAXParseException e) {
      throw new LauncherException(
          "%s, line %d: %s".formatted(file, e.getLineNumber(), e.getMessage()), e);
    } catch (IOException | SAXException | ParserConfigurationException e) {
      throw new LauncherException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Reads secrets from files named by settings such as {@code FAILOVER_DB_PASSWORD_FILE}. */
  private static Map<String, String> secrets(Map<String, String> all, boolean anybodys) {
    Map<String, String> read = new HashMap<>();
    all.forEach((name, value) -> {
      String secret = secretIn(name);
      if (secret != null
          && !value.isBlank()
          && !(anybodys && !Files.isReadable(Path.of(value.strip())))) {
        if (!all.getOrDefault(secret, "").isBlank()) {
          throw new LauncherException(
              secret + " and " + name + " are both set. Remove one of them.");
        }
        read.put(secret, String.join("\n", lines(Path.of(value.strip()), name)).strip());
      }
    });
    return read;
  }

  /** Returns the secret setting that a {@code _FILE} setting provides, or null. */
  private static @Nullable String secretIn(String name) {
    if (KNOWN.containsKey(name) || !name.endsWith(IN_FILE)) {
      return null;
    }
    String secret = name.substring(0, name.length() - IN_FILE.length());
    Setting setting = KNOWN.get(secret);
    return setting != null && setting.type().secret() ? secret : null;
  }

  private static boolean isKnown(String name) {
    return KNOWN.containsKey(name)
        || SettingAliases.standardNames().contains(name)
        || HookSettings.isSetting(name)
        || name.startsWith(TELEMETRY)
        || secretIn(name) != null;
  }

  /** Whether a settings file may contain this name. */
  private static boolean isAccepted(String name) {
    return isKnown(name) || isLenient(name);
  }

  private static boolean isLenient(String name) {
    return LENIENT_PREFIXES.stream().anyMatch(name::startsWith);
  }

  private static List<String> lines(Path file, String setting) {
    try {
      return Files.readAllLines(file);
    } catch (MalformedInputException e) {
      throw new LauncherException(file + " is not valid UTF-8. Save it in that encoding.", e);
    } catch (IOException e) {
      throw new LauncherException(
          "%s cannot be read by the user %s. Check that it exists and is readable, or set %s to another path."
              .formatted(file, System.getProperty("user.name"), setting),
          e);
    }
  }

  private static String unquoted(String value) {
    boolean quoted =
        value.length() > 1
            && (value.startsWith("\"") || value.startsWith("'"))
            && value.charAt(0) == value.charAt(value.length() - 1);
    return quoted ? value.substring(1, value.length() - 1) : value;
  }
}
