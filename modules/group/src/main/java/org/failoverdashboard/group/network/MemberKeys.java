package org.failoverdashboard.group.network;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.failoverdashboard.common.secrets.Sha256;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.embedded.ProcessUser;

/**
 * A member's TLS key with its self-signed certificate. The group state lists the trusted keys, so
 * there is no CA whose key a removed member could keep.
 */
public final class MemberKeys extends X509ExtendedKeyManager {
  private static final Duration RENEWAL_AGE = Duration.ofDays(30);
  private static final String ALIAS = "member";

  /** The format requires one. File permissions protect the key. */
  private static final String STORE_PASSWORD = "unprotected";

  private record Key(PrivateKey secret, X509Certificate certificate) {
    String fingerprint() {
      return fingerprintOf(certificate);
    }
  }

  private final Path file;
  private final Path nextFile;

  /**
   * By fingerprint, which is the alias, so that a handshake during a renewal gets a matching pair.
   */
  private final Map<String, Key> loaded = new ConcurrentHashMap<>();

  /** The key in use, followed by its successor during a renewal. */
  private volatile List<String> fingerprints;

  public MemberKeys(Path file) throws IOException {
    this.file = file;
    this.nextFile = file.resolveSibling(file.getFileName() + ".next");
    this.fingerprints =
        Files.exists(nextFile) ? List.of(load(file), load(nextFile)) : List.of(load(file));
  }

  /**
   * Generates a key unless the file exists. Java's only API for creating a certificate is keytool.
   */
  public static void generate(Path file) throws IOException {
    if (Files.exists(file)) {
      return;
    }
    Path directory = Files.createTempDirectory(file.resolveSibling("."), "key");
    try {
      Path store = directory.resolve("store");
      List<String> command =
          new ArrayList<>(
              List.of(
                  Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                  "-keystore",
                  store.toString()));
      command.addAll(
          List.of(
              "-genkeypair -keyalg EC -groupname secp256r1 -validity 365 -dname CN=failover-member -alias %s -storepass %s"
                  .formatted(ALIAS, STORE_PASSWORD)
                  .split(" ")));
      ChildProcess keytool =
          ChildProcess.start(
              new ProcessUser.CurrentOsUser(),
              command,
              Map.of(),
              directory,
              directory.resolve("log"));
      if (!keytool.awaitExit(Duration.ofMinutes(1)) || keytool.exitCode() != 0) {
        keytool.killTree();
        throw new IOException("keytool failed: " + keytool.logTail());
      }
      Files.setPosixFilePermissions(store, PosixFilePermissions.fromString("rw-------"));
      FileOperations.moveDurably(store, file);
    } finally {
      FileOperations.remove(directory);
    }
  }

  static String fingerprintOf(Certificate certificate) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(Sha256.digest().digest(certificate.getPublicKey().getEncoded()));
  }

  public List<String> fingerprints() {
    return fingerprints;
  }

  /**
   * Takes the next step of a renewal: generates a successor to an old key, or starts to use one
   * that all members trust.
   */
  public void renew(Instant now, List<String> trustedByAll) throws IOException {
    if (fingerprints.size() > 1) {
      if (trustedByAll.contains(fingerprints.getLast())) {
        FileOperations.moveDurably(nextFile, file);
        fingerprints = List.of(fingerprints.getLast());
      }
    } else if (key(fingerprints.getFirst())
        .certificate()
        .getNotBefore()
        .toInstant()
        .plus(RENEWAL_AGE)
        .isBefore(now)) {
      generate(nextFile);
      fingerprints = List.of(fingerprints.getFirst(), load(nextFile));
    }
  }

  private String load(Path source) throws IOException {
    try (InputStream input = Files.newInputStream(source)) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(input, STORE_PASSWORD.toCharArray());
      Key key =
          new Key(
              (PrivateKey) store.getKey(ALIAS, STORE_PASSWORD.toCharArray()),
              (X509Certificate) store.getCertificate(ALIAS));
      loaded.put(key.fingerprint(), key);
      return key.fingerprint();
    } catch (GeneralSecurityException e) {
      throw new IOException(source + " is damaged", e);
    }
  }

  private Key key(String alias) {
    return Objects.requireNonNull(loaded.get(alias));
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return new X509Certificate[] {key(alias).certificate()};
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return key(alias).secret();
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return new String[] {fingerprints.getFirst()};
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return getClientAliases(type, issuers);
  }

  @Override
  public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return fingerprints.getFirst();
  }

  @Override
  public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return fingerprints.getFirst();
  }

  @Override
  public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
    return fingerprints.getFirst();
  }

  @Override
  public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
    return fingerprints.getFirst();
  }
}
