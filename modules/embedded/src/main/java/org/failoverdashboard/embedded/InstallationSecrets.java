package org.failoverdashboard.embedded;

import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.Objects;
import java.util.Properties;
import java.util.function.UnaryOperator;
import org.failoverdashboard.common.secrets.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * The generated secrets of an installation, stored in a file that only its owner can read.
 *
 * @param secretKey 32 bytes in Base64; encrypts stored passwords and signs tokens
 * @param previousKey the key before a rotation, while it is still needed
 * @param replacedAt when the last rotation finished; null during a rotation or if there was none
 * @param controlPassword for the superuser of the embedded control database
 */
public record InstallationSecrets(
    String adminPassword,
    String secretKey,
    @Nullable String previousKey,
    @Nullable Instant replacedAt,
    String controlPassword,
    String redisPassword,
    PasswordHistory history,
    String metricsPassword) {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final String FILE_NAME = "secrets.properties";
  private static final int KEY_BYTES = 32;

  /** Longer than any session, so that a key rotation signs out no user. */
  private static final Duration PREVIOUS_KEY_RETENTION = Duration.ofDays(1);

  public InstallationSecrets {
    // A member of release 0.2.0 sends none.
    history = Objects.requireNonNullElse(history, PasswordHistory.NONE);
    // Up to release 0.3.0, none is stored or sent. A message without keys has none either.
    if ((metricsPassword == null || metricsPassword.isEmpty()) && !secretKey.isEmpty()) {
      metricsPassword = firstMetricsPassword(controlPassword, redisPassword, history);
    }
  }

  /**
   * Returns the same password on every member. Release 0.3.0 derived it from the first control
   * password, which groups of 0.2.0 logged. Only a history of one entry rules that out.
   */
  private static String firstMetricsPassword(
      String controlPassword, String redisPassword, PasswordHistory history) {
    return derive(history.entries().size() == 1 ? controlPassword : redisPassword, "metrics");
  }

  /** Those in the directory; generated and written there the first time. */
  public static InstallationSecrets in(Path directory) {
    Path file = directory.resolve(FILE_NAME);
    try {
      if (Files.exists(file)) {
        return readSecrets(file);
      }
      InstallationSecrets generatedSecrets = generate();
      Files.createDirectories(directory);
      generatedSecrets.writeSecrets(file);
      return generatedSecrets;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read or write the secrets file " + file, e);
    }
  }

  /**
   * Makes a new secret key beside the present one, which becomes the previous one; the same again
   * where that was begun before and not ended.
   */
  public static InstallationSecrets withNewKey(Path directory) {
    InstallationSecrets storedSecrets = in(directory);
    boolean rotationStarted =
        storedSecrets.previousKey() != null && storedSecrets.replacedAt() == null;
    return rotationStarted
        ? storedSecrets
        : storeKeys(
            randomText(KEY_BYTES, Base64.getEncoder()), storedSecrets.secretKey(), null, directory);
  }

  /** Everything is under the new key now. */
  public static void keyReplaced(Path directory, Instant now) {
    InstallationSecrets storedSecrets = in(directory);
    storeKeys(storedSecrets.secretKey(), storedSecrets.previousKey(), now, directory);
  }

  /** Loads the secrets and discards an expired previous key. */
  public static InstallationSecrets loadForStartup(Path directory, Instant now) {
    InstallationSecrets storedSecrets = in(directory);
    Instant replacedAt = storedSecrets.replacedAt();
    return replacedAt != null && now.isAfter(replacedAt.plus(PREVIOUS_KEY_RETENTION))
        ? storeKeys(storedSecrets.secretKey(), null, null, directory)
        : storedSecrets;
  }

  /**
   * Refuses a control database that came without its secrets: new ones would not open it.
   *
   * @throws EmbeddedServerException with what to do; nothing is generated
   */
  static void requireForExistingDatabase(DashboardServerSettings settings) {
    Path directory = settings.directory();
    if (settings.usesEmbeddedDatabase()
        && Files.exists(directory.resolve("control").resolve("PG_VERSION"))
        && !existIn(directory)) {
      throw new EmbeddedServerException(
          "The control database in %s cannot be opened without its %s. Nothing was changed. Copy that file from the original data directory, or restore a backup into a new directory (./failover restore FILE --data DIR)."
              .formatted(directory, FILE_NAME));
    }
  }

  /** Whether there are any in the directory. */
  public static boolean existIn(Path directory) {
    return Files.exists(directory.resolve(FILE_NAME));
  }

  /** Stores these keys, and keeps the passwords. */
  private static InstallationSecrets storeKeys(
      String key, @Nullable String previous, @Nullable Instant replacedAt, Path directory) {
    return update(
        directory,
        it ->
            new InstallationSecrets(
                it.adminPassword,
                key,
                previous,
                replacedAt,
                it.controlPassword,
                it.redisPassword,
                it.history,
                it.metricsPassword));
  }

  /** Changes the stored secrets under a lock, because a command and the launcher both do so. */
  public static synchronized InstallationSecrets update(
      Path directory, UnaryOperator<InstallationSecrets> change) {
    Path lockFile = directory.resolve("secrets.lock");
    try (FileChannel channel =
            FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = channel.lock()) {
      InstallationSecrets changed = change.apply(readSecrets(directory.resolve(FILE_NAME)));
      changed.saveIn(directory);
      return changed;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot update the secrets in " + directory, e);
    }
  }

  /** Adds a generated password to the history. The control database does not have it yet. */
  public InstallationSecrets withNextPassword() {
    PasswordHistory known = history.entries().isEmpty() ? history.append(controlPassword) : history;
    return withPasswords(controlPassword, known.append(randomPassword()));
  }

  public InstallationSecrets withControlPassword(String password) {
    return withPasswords(password, history);
  }

  /** Returns a message that adds this history to a member's secrets, and changes nothing else. */
  public InstallationSecrets historyOnly() {
    return new InstallationSecrets("", "", null, null, "", "", history, "");
  }

  public boolean hasKeys() {
    return !secretKey.isEmpty();
  }

  /** Keeps the control password, because the sender's may be out of date. */
  public InstallationSecrets merge(InstallationSecrets received) {
    return (received.hasKeys() ? received : this)
        .withPasswords(controlPassword, history.merge(received.history));
  }

  public String newestPassword() {
    return history.entries().isEmpty() ? controlPassword : history.passwords().getLast();
  }

  public boolean hasPendingPassword() {
    return !newestPassword().equals(controlPassword);
  }

  private InstallationSecrets withPasswords(String current, PasswordHistory known) {
    return new InstallationSecrets(
        adminPassword,
        secretKey,
        previousKey,
        replacedAt,
        current,
        redisPassword,
        known,
        metricsPassword);
  }

  /** Replaces the secrets of a data directory. */
  public void saveIn(Path directory) {
    Path file = directory.resolve(FILE_NAME);
    try {
      writeSecrets(file);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read or write the secrets file " + file, e);
    }
  }

  private static InstallationSecrets generate() {
    String controlPassword = randomPassword();
    return new InstallationSecrets(
        randomText(12, Base64.getUrlEncoder().withoutPadding()),
        randomText(KEY_BYTES, Base64.getEncoder()),
        null,
        null,
        controlPassword,
        randomPassword(),
        PasswordHistory.NONE.append(controlPassword),
        randomPassword());
  }

  private static String randomPassword() {
    return randomText(18, Base64.getUrlEncoder().withoutPadding());
  }

  /**
   * Derives the password of a database role. The superuser's password cannot be recovered from it.
   */
  public String passwordOf(String role) {
    return derive(controlPassword, role);
  }

  static String derive(String controlPassword, String role) {
    byte[] digest = Sha256.hmac(controlPassword.getBytes(StandardCharsets.UTF_8), role);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
  }

  private static String randomText(int bytes, Base64.Encoder encoder) {
    byte[] randomBytes = new byte[bytes];
    RANDOM.nextBytes(randomBytes);
    return encoder.encodeToString(randomBytes);
  }

  private static InstallationSecrets readSecrets(Path file) throws IOException {
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      properties.load(reader);
    }
    return new InstallationSecrets(
        requireProperty(properties, "admin.password", file),
        requireProperty(properties, "secret.key", file),
        properties.getProperty("secret.key.previous"),
        parseInstant(properties, "secret.key.replaced", file),
        requireProperty(properties, "control.password", file),
        requireProperty(properties, "redis.password", file),
        new PasswordHistory(
            properties.getProperty("control.password.history", "").lines().toList()),
        properties.getProperty("metrics.password", ""));
  }

  private static String requireProperty(Properties properties, String name, Path file)
      throws IOException {
    String value = properties.getProperty(name);
    if (value == null) {
      throw new IOException(file + " lacks " + name + ": restore it from a backup");
    }
    return value;
  }

  private static @Nullable Instant parseInstant(Properties properties, String name, Path file)
      throws IOException {
    String value = properties.getProperty(name);
    try {
      return value == null ? null : Instant.parse(value);
    } catch (DateTimeParseException e) {
      throw new IOException(file + " has an invalid timestamp in " + name + ": " + value, e);
    }
  }

  private void writeSecrets(Path file) throws IOException {
    Properties properties = new Properties();
    properties.setProperty("admin.password", adminPassword);
    properties.setProperty("secret.key", secretKey);
    if (previousKey != null) {
      properties.setProperty("secret.key.previous", previousKey);
    }
    if (replacedAt != null) {
      properties.setProperty("secret.key.replaced", replacedAt.toString());
    }
    properties.setProperty("control.password", controlPassword);
    if (!history.entries().isEmpty()) {
      properties.setProperty("control.password.history", String.join("\n", history.entries()));
    }
    properties.setProperty("redis.password", redisPassword);
    properties.setProperty("metrics.password", metricsPassword);
    StringWriter text = new StringWriter();
    properties.store(text, null);
    FileOperations.writeDurably(file, text.toString());
  }

  @Override
  public String toString() {
    return "InstallationSecrets[***]";
  }
}
