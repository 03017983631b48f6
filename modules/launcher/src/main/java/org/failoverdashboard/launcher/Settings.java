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
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.regions.api.text.Typos;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;

/**
 * What the program is told: by {@code failover.conf} in the administrator's own directory, by the
 * environment, which goes before it, and by Liberty's console, which goes first. {@code
 * docs/settings.md} says what each setting means.
 */
final class Settings {
  /** Lines {@code NAME=VALUE}, as systemd, Docker and Compose read them too. */
  private static final String FILE = "failover.conf";

  private static final String DIRECTORY = "FAILOVER_CONF";
  private static final String DATA = "FAILOVER_DATA";
  private static final String IN_FILE = "_FILE";
  private static final String CERTIFICATE = "FAILOVER_HTTPS_CERTIFICATE_FILE";
  private static final String CERTIFICATE_KEY = "FAILOVER_HTTPS_KEY_FILE";

  private static final String OWN = "FAILOVER_";

  /** OpenTelemetry's own settings, of which its releases know ever more. */
  private static final String TELEMETRY = "OTEL_";

  /**
   * Earlier releases took every name that begins so from a file. One that nothing reads must not
   * stop the start after an upgrade: it is told, as one of the environment.
   */
  private static final List<String> FORGIVEN = List.of("FAILOVER_OIDC_", "FAILOVER_LDAP_");

  /**
   * What Kubernetes tells of each service, here of those whose names begin with "failover"
   * (kubernetes.io, "Service", "Environment variables"). A port alone is told as {@code tcp://…}.
   */
  private static final Pattern SERVICE =
      Pattern.compile(
          "FAILOVER_(\\w+_)?(SERVICE_HOST=.*|SERVICE_PORT(_\\w+)?=.*|PORT=\\w+://.*"
              + "|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?=.*)");

  private static final Kind TEXT = new Kind("text", false, _ -> true);
  private static final Kind SECRET = new Kind("text", true, _ -> true);
  private static final Kind KEY =
      new Kind(
          "32 bytes in Base64 (make one with: openssl rand -base64 32)", true, Settings::isKey);
  private static final Kind PORT = number("a port", 1, 65_535);
  private static final Kind PORT_OR_NONE = number("a port", 0, 65_535);
  private static final Kind COUNT = number("a whole number", 0, Integer.MAX_VALUE);
  private static final Kind DURATION =
      new Kind(
          "a duration such as PT2H (two hours) or P7D (seven days)",
          false,
          text -> isDuration(text, Duration.ofNanos(1), Duration.ofSeconds(Long.MAX_VALUE)));
  private static final Kind READABLE =
      new Kind(
          "a file that the user " + user() + " can read",
          false,
          text -> Files.isReadable(Path.of(text)));

  /** As MicroProfile Config reads a boolean, with the opposites. */
  private static final Kind SWITCH =
      oneOf("true", "false", "yes", "no", "on", "off", "y", "n", "1", "0");

  private static final Kind TLS =
      oneOf("disable", "allow", "prefer", "require", "verify-ca", "verify-full");

  /** The JVM starts with a heap of this many, see {@code jvm.options}. */
  private static final Kind HEAP = number("a number of megabytes", 256, Integer.MAX_VALUE);

  // As the web application bounds them, which would not get ready with another value.
  private static final Kind KEPT_DAYS = number("a number of days", 30, Integer.MAX_VALUE);
  private static final Kind ITERATIONS = number("a whole number", 1_000, 5_000_000);
  private static final Kind IDLE = duration("PT15M", "PT12H");
  private static final Kind PASSWORD_LIFE = duration("PT1H", "P90D");

  private static final Map<String, Kind> KNOWN = new LinkedHashMap<>();

  static {
    are(
        TEXT,
        "CONF DATA DB_HOST DB_NAME DB_USER DB_REGION DB_OWNER_USER REPLICA_HOST REPLICA_USER");
    are(TEXT, "HTTP_HOST HTTPS_HOST KEYSTORE_FILE AGENT_HOST PUBLIC_URL NODES_ALLOWED");
    are(TEXT, "SECRETS_DIRECTORY REJOIN_COMMAND OBSERVER OBSERVER_REGION HISTORY_JOURNAL");
    are(TEXT, "WEBHOOK_EVENTS LAB_CONTROL REDIS_REGION");
    are(SECRET, "DB_PASSWORD DB_OWNER_PASSWORD REPLICA_PASSWORD REDIS_URL KEYSTORE_PASSWORD");
    are(SECRET, "ADMIN_PASSWORD METRICS_PASSWORD ADMIN_CENTER_PASSWORD");
    are(SECRET, "WEBHOOK_URL WEBHOOK_AUTHORIZATION");
    are(KEY, "SECRET_KEY SECRET_KEY_PREVIOUS");
    are(PORT, "HTTP_PORT HTTPS_PORT DB_PORT REPLICA_PORT");
    are(PORT_OR_NONE, "AGENT_PORT");
    are(COUNT, "REPLICA_OLDEST_MS LIMITS_REQUESTS_PER_SECOND");
    are(COUNT, "LIMITS_WEBSOCKETS_PER_PERSON HISTORY_KEEP_RAW_DAYS");
    are(COUNT, "HISTORY_KEEP_MINUTES_DAYS HISTORY_KEEP_HOURS_DAYS HISTORY_JOURNAL_MEGABYTES");
    are(COUNT, "DB_CONNECTIONS DB_PREPARE_THRESHOLD HISTORY_WAITING_EVENTS");
    are(COUNT, "HISTORY_WAITING_SAMPLES DB_ADDRESS_CHECK_SECONDS");
    are(KEPT_DAYS, "HISTORY_KEEP_EVENTS_DAYS");
    are(ITERATIONS, "PASSWORD_ITERATIONS");
    are(DURATION, "REJOIN_LIMIT");
    are(IDLE, "SESSION_IDLE");
    are(PASSWORD_LIFE, "GIVEN_PASSWORD_LIFE");
    are(READABLE, "DB_CA_FILE REDIS_CA_FILE NODES_CA_FILE HTTPS_CERTIFICATE_FILE HTTPS_KEY_FILE");
    are(READABLE, "ALERTS_CA_FILE");
    // The web application says what is wrong with these, and goes on without.
    are(TEXT, "OIDC_ISSUER OIDC_CLIENT_ID OIDC_ROLES OIDC_GROUPS_CLAIM OIDC_NAME_CLAIM");
    are(TEXT, "OIDC_LABEL OIDC_SCOPES OIDC_SESSION OIDC_CA_FILE");
    are(TEXT, "LDAP_URL LDAP_STARTTLS LDAP_BIND_DN LDAP_PEOPLE LDAP_FILTER LDAP_ID_ATTRIBUTE");
    are(TEXT, "LDAP_GROUPS_ATTRIBUTE LDAP_GROUPS LDAP_ROLES LDAP_LABEL LDAP_SESSION LDAP_CA_FILE");
    are(SECRET, "OIDC_CLIENT_SECRET LDAP_BIND_PASSWORD");
    // Read by rejoin.sh, which this program runs.
    are(TEXT, "REJOIN_CONF");
    are(SWITCH, "SIGN_IN_PASSWORDS");
    are(TLS, "DB_TLS NODES_TLS");
    are(HEAP, "HEAP_MEGABYTES");
    are(oneOf("small", "large"), "TUNING");
    are(oneOf("simple", "json"), "LOG_FORMAT");
    are(oneOf("INFO", "AUDIT", "WARNING", "ERROR", "OFF"), "LOG_LEVEL");
  }

  private Settings() {}

  /**
   * What a value has to be.
   *
   * @param wanted in words that follow "has to be"
   * @param secret is never shown, and may stand in a file of its own
   */
  private record Kind(String wanted, boolean secret, Predicate<String> fits) {}

  /**
   * All that counts: of a file of settings too, with the secrets that stand in files of their own.
   *
   * @param home a checkout, or an unpacked release
   * @param variables of the process
   * @param arguments of the command; {@code --data} goes before {@code FAILOVER_DATA}
   * @param anybodys to go on without files that this user may not read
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
    if (!(anybodys && isKept(file)) && (named != null || !Files.notExists(file))) {
      all.putAll(read(file));
    }
    all.putAll(variables);
    int option = arguments.indexOf("--data") + 1;
    if (option > 0 && option < arguments.size()) {
      all.put(DATA, arguments.get(option));
    }
    Path data = Path.of(all.getOrDefault(DATA, home.resolve("data").toString()));
    Path ofConsole = LibertyServer.ownSettings(conf, data.resolve("liberty"));
    if (!(anybodys && isKept(ofConsole))) {
      all.putAll(ofConsole(ofConsole));
    }
    all.putAll(secrets(all, anybodys));
    return all;
  }

  /**
   * Whether it is there for others: it may hold passwords. Where this user may not look, a file
   * neither exists nor does not (Java's {@code Files.notExists}).
   */
  private static boolean isKept(Path file) {
    return !Files.notExists(file) && !Files.isReadable(file);
  }

  /** Refuses a value that cannot be right, before anything is started or made. */
  static void check(Map<String, String> variables) {
    for (Map.Entry<String, Kind> known : KNOWN.entrySet()) {
      String value = variables.getOrDefault(known.getKey(), "").strip();
      Kind kind = known.getValue();
      if (!value.isEmpty() && !kind.fits().test(value)) {
        throw new LauncherException(
            known.getKey()
                + " has to be "
                + kind.wanted()
                + (kind.secret() ? "." : ", and is \"" + value + "\"."));
      }
    }
  }

  /**
   * A sentence for each setting that nothing reads. In the environment these were passed over
   * always, and stop no start; but who misspells a setting goes without it.
   */
  static List<String> unread(Map<String, String> variables) {
    Stream<String> halves =
        Stream.of(
                half(variables, CERTIFICATE, CERTIFICATE_KEY),
                half(variables, CERTIFICATE_KEY, CERTIFICATE))
            .flatMap(Optional::stream);
    Stream<String> unknown =
        variables.entrySet().stream()
            .filter(each -> each.getKey().startsWith(OWN) && !each.getValue().isBlank())
            .filter(each -> !isKnown(each.getKey()) && !SERVICE.matcher(each.toString()).matches())
            .map(each ->
                "There is no setting "
                    + each.getKey()
                    + ", so nothing reads it."
                    + meant(each.getKey()));
    return Stream.concat(unknown, halves).sorted().toList();
  }

  private static Optional<String> half(Map<String, String> variables, String given, String other) {
    return variables.getOrDefault(given, "").isBlank()
            || !variables.getOrDefault(other, "").isBlank()
        ? Optional.empty()
        : Optional.of("%s is set without %s, so nothing reads it.".formatted(given, other));
  }

  private static String meant(String name) {
    return Typos.nearest(name, KNOWN.keySet().stream())
        .map(known -> " The nearest one is " + known + ".")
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
      if (!isTaken(name)) {
        throw new LauncherException(
            "%s, line %d: %s docs/settings.md lists all settings."
                .formatted(
                    file,
                    i + 1,
                    equals < 0
                        ? "a line is NAME=VALUE, or begins with #."
                        : "there is no setting " + name + "." + meant(name)));
      }
      String value = unquoted(line.substring(equals + 1).strip());
      if (!value.isBlank()) {
        settings.put(name, value);
      }
    }
    return settings;
  }

  /** Liberty reads the same file; the launcher has to know ports, and refuses what is wrong. */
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
          if (!isTaken(setting)) {
            throw new LauncherException(
                "%s: there is no setting %s.%s docs/settings.md lists all settings."
                    .formatted(file, name, meant(setting)));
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

  /** Passwords and keys may stand in files, such as {@code FAILOVER_DB_PASSWORD_FILE} names. */
  private static Map<String, String> secrets(Map<String, String> all, boolean anybodys) {
    Map<String, String> read = new HashMap<>();
    all.forEach((name, value) -> {
      String secret = secretIn(name);
      if (secret != null
          && !value.isBlank()
          && !(anybodys && !Files.isReadable(Path.of(value.strip())))) {
        if (!all.getOrDefault(secret, "").isBlank()) {
          throw new LauncherException(
              secret + " and " + name + " are both given: take one of them out.");
        }
        read.put(secret, String.join("\n", lines(Path.of(value.strip()), name)).strip());
      }
    });
    return read;
  }

  /** The secret that stands in the file that this setting names; null where it is none of these. */
  private static @Nullable String secretIn(String name) {
    if (KNOWN.containsKey(name) || !name.endsWith(IN_FILE)) {
      return null;
    }
    String secret = name.substring(0, name.length() - IN_FILE.length());
    Kind kind = KNOWN.get(secret);
    return kind != null && kind.secret() ? secret : null;
  }

  private static boolean isKnown(String name) {
    return KNOWN.containsKey(name) || name.startsWith(TELEMETRY) || secretIn(name) != null;
  }

  /** Whether a file may have it. */
  private static boolean isTaken(String name) {
    return isKnown(name) || FORGIVEN.stream().anyMatch(name::startsWith);
  }

  private static List<String> lines(Path file, String setting) {
    try {
      return Files.readAllLines(file);
    } catch (MalformedInputException e) {
      throw new LauncherException(file + " is not text in UTF-8: save it in that encoding.", e);
    } catch (IOException e) {
      throw new LauncherException(
          "%s cannot be read by the user %s: see that it is there and readable, or name another place by %s."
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

  private static void are(Kind kind, String names) {
    for (String name : names.split(" ", -1)) {
      KNOWN.put(OWN + name, kind);
    }
  }

  private static Kind oneOf(String... words) {
    return new Kind(
        "one of " + String.join(", ", words),
        false,
        text -> Arrays.stream(words).anyMatch(text::equalsIgnoreCase));
  }

  private static Kind number(String what, int least, int most) {
    return new Kind(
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

  private static Kind duration(String shortest, String longest) {
    return new Kind(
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
