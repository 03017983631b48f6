package org.failoverdashboard.embedded;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.failoverdashboard.common.secrets.CertificateFiles;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.jdbc.PasswordFilePlugin;

/** Prepares the configuration links, keystore and caches in Liberty's output directory. */
public final class LibertyFiles {
  /** Identifies the build that wrote the caches. */
  private static final String CACHED_BUILD_FILE = "cached-build";

  private static final String CONFIG_FILE = "server.xml";

  private final LibertySettings settings;

  /** Computed at startup, because an upgrade replaces the files of a running server. */
  private String buildChecksum = "";

  LibertyFiles(LibertySettings settings) {
    this.settings = settings;
  }

  void prepare() throws IOException {
    linkAdminConfiguration();
    configurePasswordFile();
    importCertificate();
    buildChecksum = computeBuildChecksum();
    dropOldCaches();
  }

  /**
   * Links the administrator's configuration into the server directory. Admin Center shows only
   * files below known locations and cannot create files, so an editable file is provided.
   */
  private void linkAdminConfiguration() throws IOException {
    Path outputDirectory = settings.serverOutput();
    Path defaultConfig = settings.serverDirectory().resolve("liberty-config");
    Path adminCenterConfig = outputDirectory.resolve("admin-center.xml");
    Path configLink = outputDirectory.resolve("conf");
    Files.createDirectories(outputDirectory);
    Files.deleteIfExists(adminCenterConfig);
    Files.deleteIfExists(configLink);
    boolean adminCenterEnabled =
        !settings.environment().getOrDefault("FAILOVER_ADMIN_CENTER_PASSWORD", "").isBlank();
    if (adminCenterEnabled) {
      Files.copy(defaultConfig.resolve("admin-center.xml"), adminCenterConfig);
    }
    String configDirectory = settings.environment().getOrDefault("FAILOVER_CONF", "");
    if (configDirectory.isBlank()) {
      return;
    }
    Path adminConfig = ownSettings(Path.of(configDirectory), settings.outputDirectory());
    if (adminCenterEnabled && !Files.exists(adminConfig)) {
      adminConfig = copyDefaultConfig(defaultConfig.resolve("own-settings.xml"), adminConfig);
    }
    Files.createSymbolicLink(configLink, adminConfig.toAbsolutePath().getParent());
  }

  /**
   * Returns the configuration file that Admin Center edits. It is in the output directory if the
   * configuration directory is read-only, as in a Debian package or a container.
   */
  public static Path ownSettings(Path conf, Path outputDirectory) {
    Path adminConfig = conf.resolve(CONFIG_FILE);
    Path fallbackConfig = outputDirectory.resolve("conf").resolve(CONFIG_FILE);
    return !Files.exists(adminConfig) && Files.exists(fallbackConfig)
        ? fallbackConfig
        : adminConfig;
  }

  private void configurePasswordFile() throws IOException {
    Path config = settings.serverOutput().resolve("password-file.xml");
    Files.deleteIfExists(config);
    if (settings.environment().containsKey(PasswordFilePlugin.FILE_VARIABLE)) {
      Files.copy(settings.serverDirectory().resolve("liberty-config/password-file.xml"), config);
    }
  }

  private Path copyDefaultConfig(Path defaultConfig, Path adminConfig) throws IOException {
    try {
      Files.createDirectories(adminConfig.toAbsolutePath().getParent());
      return Files.copy(defaultConfig, adminConfig);
    } catch (IOException e) {
      Path fallbackConfig = settings.outputDirectory().resolve("conf").resolve(CONFIG_FILE);
      Files.createDirectories(fallbackConfig.getParent());
      return Files.copy(defaultConfig, fallbackConfig);
    }
  }

  /** Otherwise Liberty would serve a self-signed certificate until the application has started. */
  private void importCertificate() {
    String certificates = variable(Setting.HTTPS_CERTIFICATE_FILE);
    String key = variable(Setting.HTTPS_KEY_FILE);
    if (certificates.isEmpty() || key.isEmpty()) {
      return;
    }
    String configuredStore = variable(Setting.KEYSTORE_FILE);
    Path store =
        settings
            .serverOutput()
            .resolve("resources/security")
            .resolve(configuredStore.isEmpty() ? "key.p12" : configuredStore);
    try {
      new CertificateFiles(
              Path.of(certificates),
              Path.of(key),
              store,
              Setting.KEYSTORE_PASSWORD.read(String.class, settings.environment()))
          .updateKeyStore();
    } catch (IOException invalidFiles) {
      // Failover must start regardless. The application retries the import and logs the cause.
    }
  }

  private String variable(Setting setting) {
    return settings.environment().getOrDefault(setting.variable(), "").strip();
  }

  /**
   * Liberty's caches save seconds at startup. They identify a library only by size and time, and a
   * killed server can leave them incomplete. They are therefore reused only by the same build,
   * after a clean shutdown.
   */
  private void dropOldCaches() throws IOException {
    Path buildMarker = settings.outputDirectory().resolve(CACHED_BUILD_FILE);
    if (!Files.exists(buildMarker) || !Files.readString(buildMarker).equals(buildChecksum)) {
      BinaryCache.deleteTree(settings.serverOutput().resolve("workarea"));
    }
    Files.deleteIfExists(buildMarker);
  }

  void recordCachedBuild() {
    try {
      Files.writeString(settings.outputDirectory().resolve(CACHED_BUILD_FILE), buildChecksum);
    } catch (IOException e) {
      // The next start rebuilds the caches.
    }
  }

  private String computeBuildChecksum() throws IOException {
    CRC32 checksum = new CRC32();
    Path warFile = settings.serverDirectory().resolve("apps/failover.war");
    try (InputStream warStream = new CheckedInputStream(Files.newInputStream(warFile), checksum)) {
      warStream.transferTo(OutputStream.nullOutputStream());
    }
    return settings.home() + " " + Long.toHexString(checksum.getValue());
  }
}
