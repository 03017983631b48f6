package org.failoverdashboard.launcher;

import java.io.IOException;
import java.nio.charset.MalformedInputException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.failoverdashboard.common.network.OutboundHttp;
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
 * failover.conf}, the environment and Liberty's Admin Center. {@code
 * docs/reference/configuration.md} describes each setting.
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
   * that an upgrade still starts.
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

  private static final SettingType TEXT = new SettingType("text", false, _ -> true);
  private static final SettingType SECRET = new SettingType("text", true, _ -> true);
  private static final SettingType KEY =
      new SettingType(
          "32 bytes in Base64 (generate one with: openssl rand -base64 32)",
          true,
          SettingsLoader::isKey);
  private static final SettingType PORT = number("a port", 1, 65_535);
  private static final SettingType PORT_OR_NONE = number("a port", 0, 65_535);
  private static final SettingType COUNT = number("a whole number", 0, Integer.MAX_VALUE);
  private static final SettingType DURATION =
      new SettingType(
          "a duration such as PT2H (two hours) or P7D (seven days)",
          false,
          text -> isDuration(text, Duration.ofNanos(1), Duration.ofSeconds(Long.MAX_VALUE)));
  private static final SettingType READABLE =
      new SettingType(
          "a file that the user " + user() + " can read",
          false,
          text -> Files.isReadable(Path.of(text)));

  /** The boolean values of MicroProfile Config, and their opposites. */
  private static final SettingType SWITCH =
      oneOf("true", "false", "yes", "no", "on", "off", "y", "n", "1", "0");

  private static final SettingType TLS =
      oneOf("disable", "allow", "prefer", "require", "verify-ca", "verify-full");

  /** The minimum is the initial heap size in {@code jvm.options}. */
  private static final SettingType HEAP = number("a number of megabytes", 256, Integer.MAX_VALUE);

  // These limits match those that the web application enforces at startup.
  private static final SettingType KEPT_DAYS = number("a number of days", 30, Integer.MAX_VALUE);
  private static final SettingType ITERATIONS = number("a whole number", 1_000, 5_000_000);
  private static final SettingType IDLE = duration("PT15M", "PT12H");
  private static final SettingType PASSWORD_LIFE = duration("PT1H", "P90D");

  private static final Map<String, SettingType> KNOWN = new LinkedHashMap<>();

  static {
    register(TEXT, "CONF DATA DB_NAME DB_USER DB_REGION DB_OWNER_USER REPLICA_HOST REPLICA_USER");
    register(TEXT, "HTTP_HOST HTTPS_HOST KEYSTORE_FILE AGENT_HOST PUBLIC_URL NODES_ALLOWED");
    register(TEXT, "SECRETS_DIRECTORY REJOIN_COMMAND OBSERVER OBSERVER_REGION HISTORY_JOURNAL");
    register(TEXT, "WEBHOOK_EVENTS LAB_CONTROL REDIS_REGION KUBERNETES_DIRECTORY ALERTS_NO_PROXY");
    register(SECRET, "DB_PASSWORD DB_OWNER_PASSWORD REPLICA_PASSWORD REDIS_URL KEYSTORE_PASSWORD");
    register(SECRET, "ADMIN_PASSWORD METRICS_PASSWORD ADMIN_CENTER_PASSWORD");
    register(SECRET, "WEBHOOK_URL WEBHOOK_AUTHORIZATION ALERTS_PROXY");
    register(
        new SettingType(
            ControlDatabaseHosts.FORM,
            false,
            text -> ControlDatabaseHosts.parse(text, 5432).isPresent()),
        "DB_HOST");
    register(KEY, "SECRET_KEY SECRET_KEY_PREVIOUS");
    register(PORT, "HTTP_PORT HTTPS_PORT DB_PORT REPLICA_PORT");
    register(PORT_OR_NONE, "AGENT_PORT");
    register(COUNT, "REPLICA_OLDEST_MS LIMITS_REQUESTS_PER_SECOND");
    register(COUNT, "LIMITS_WEBSOCKETS_PER_PERSON HISTORY_KEEP_RAW_DAYS");
    register(COUNT, "HISTORY_KEEP_MINUTES_DAYS HISTORY_KEEP_HOURS_DAYS HISTORY_JOURNAL_MEGABYTES");
    register(COUNT, "DB_CONNECTIONS DB_PREPARE_THRESHOLD HISTORY_WAITING_EVENTS");
    register(COUNT, "HISTORY_WAITING_SAMPLES DB_ADDRESS_CHECK_SECONDS");
    register(KEPT_DAYS, "HISTORY_KEEP_EVENTS_DAYS");
    register(ITERATIONS, "PASSWORD_ITERATIONS");
    register(DURATION, "REJOIN_LIMIT");
    register(IDLE, "SESSION_IDLE");
    register(PASSWORD_LIFE, "GIVEN_PASSWORD_LIFE");
    register(
        READABLE, "DB_CA_FILE REDIS_CA_FILE NODES_CA_FILE HTTPS_CERTIFICATE_FILE HTTPS_KEY_FILE");
    register(READABLE, "ALERTS_CA_FILE PATRONI_CERTIFICATE_FILE PATRONI_KEY_FILE");
    // The web application validates these, and runs without the provider if they are
    // invalid.
    register(TEXT, "OIDC_ISSUER OIDC_CLIENT_ID OIDC_ROLES OIDC_GROUPS_CLAIM OIDC_NAME_CLAIM");
    register(TEXT, "OIDC_LABEL OIDC_SCOPES OIDC_SESSION OIDC_CA_FILE");
    register(TEXT, "LDAP_URL LDAP_STARTTLS LDAP_BIND_DN LDAP_PEOPLE LDAP_FILTER LDAP_ID_ATTRIBUTE");
    register(
        TEXT, "LDAP_GROUPS_ATTRIBUTE LDAP_GROUPS LDAP_ROLES LDAP_LABEL LDAP_SESSION LDAP_CA_FILE");
    register(SECRET, "OIDC_CLIENT_SECRET LDAP_BIND_PASSWORD");
    // Read by the client commands.
    register(TEXT, "URL API_KEY_FILE CA_FILE");
    register(SECRET, "API_KEY");
    // Read by rejoin.sh.
    register(TEXT, "REJOIN_CONF");
    register(SWITCH, "SIGN_IN_PASSWORDS");
    register(TLS, "DB_TLS NODES_TLS");
    register(HEAP, "HEAP_MEGABYTES");
    register(oneOf("small", "large"), "TUNING");
    register(oneOf("simple", "json"), "LOG_FORMAT");
    register(oneOf("INFO", "AUDIT", "WARNING", "ERROR", "OFF"), "LOG_LEVEL");
  }

  private SettingsLoader() {}

  /**
   * The type and validation rule of a setting.
   *
   * @param wanted completes the phrase "must be"
   * @param secret whether the value is hidden in messages and may be read from a file
   */
  private record SettingType(String wanted, boolean secret, Predicate<String> fits) {}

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
    } catch (IllegalArgumentException invalid) {
      throw new LauncherException(String.valueOf(invalid.getMessage()), invalid);
    }
    for (Map.Entry<String, SettingType> known : KNOWN.entrySet()) {
      String value = variables.getOrDefault(known.getKey(), "").strip();
      SettingType settingType = known.getValue();
      if (!value.isEmpty() && !settingType.fits().test(value)) {
        throw new LauncherException(
            known.getKey()
                + " must be "
                + settingType.wanted()
                + (settingType.secret() ? "." : ", but is \"" + value + "\".")
                + SettingAliases.hint(known.getKey()));
      }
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
                Stream.concat(KNOWN.keySet().stream(), HookSettings.names())))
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
    SettingType settingType = KNOWN.get(secret);
    return settingType != null && settingType.secret() ? secret : null;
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
    return isKnown(name) || LENIENT_PREFIXES.stream().anyMatch(name::startsWith);
  }

  private static List<String> lines(Path file, String setting) {
    try {
      return Files.readAllLines(file);
    } catch (MalformedInputException e) {
      throw new LauncherException(file + " is not valid UTF-8. Save it in that encoding.", e);
    } catch (IOException e) {
      throw new LauncherException(
          "%s cannot be read by the user %s. Check that it exists and is readable, or set %s to another path."
              .formatted(file, user(), setting),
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

  private static void register(SettingType settingType, String names) {
    for (String name : names.split(" ", -1)) {
      KNOWN.put(OWN + name, settingType);
    }
  }

  private static SettingType oneOf(String... words) {
    return new SettingType(
        "one of " + String.join(", ", words),
        false,
        text -> Arrays.stream(words).anyMatch(text::equalsIgnoreCase));
  }

  private static SettingType number(String what, int least, int most) {
    return new SettingType(
        what + " from " + least + " to " + most,
        false,
        text -> {
          try {
            int number = Integer.parseInt(text);
            return number >= least && number <= most;
          } catch (NumberFormatException none) {
            return false;
          }
        });
  }

  private static SettingType duration(String shortest, String longest) {
    return new SettingType(
        "a duration from %s to %s, such as PT2H (two hours)".formatted(shortest, longest),
        false,
        text -> isDuration(text, Duration.parse(shortest), Duration.parse(longest)));
  }

  private static boolean isDuration(String text, Duration shortest, Duration longest) {
    try {
      Duration duration = Duration.parse(text);
      return duration.compareTo(shortest) >= 0 && duration.compareTo(longest) <= 0;
    } catch (DateTimeParseException none) {
      return false;
    }
  }

  private static boolean isKey(String text) {
    try {
      return Base64.getDecoder().decode(text).length == 32;
    } catch (IllegalArgumentException none) {
      return false;
    }
  }

  private static String user() {
    return System.getProperty("user.name");
  }
}
