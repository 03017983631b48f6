package org.failoverdashboard.regions.internal;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.domain.DeclaredRouting;
import org.jspecify.annotations.Nullable;

/**
 * Stores the local copy of the inventory as JSON, encrypted and authenticated with the secret key.
 */
final class InventoryFile {
  private static final System.Logger LOG = System.getLogger(InventoryFile.class.getName());

  /** Change this with any incompatible change of the format, so that older files are ignored. */
  private static final UUID FORMAT_ID = UUID.fromString("6c0f6f0e-5d1b-4b53-9a57-1f0c3b7e0001");

  private final JsonMapper json = createMapper();
  private final Path file;
  private final SecretCipher cipher;
  private @Nullable InventorySnapshot savedSnapshot;
  private boolean saveFailing;

  InventoryFile(Path file, SecretCipher cipher) {
    this.file = file;
    this.cipher = cipher;
  }

  /** Returns the copy; empty if it is missing, damaged or encrypted with another key. */
  Optional<InventorySnapshot> read() {
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          json.readValue(
              cipher.decrypt(FORMAT_ID, Files.readAllBytes(file)), InventorySnapshot.class));
    } catch (IOException | MissingSecretException readFailure) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Cannot read the local inventory copy {0}. It is damaged, or was written with another FAILOVER_SECRET_KEY. Monitoring starts when the control database is available.",
          file);
      return Optional.empty();
    }
  }

  /** Replaces the copy atomically if the inventory has changed. A failure is logged once. */
  synchronized void save(InventorySnapshot snapshot) {
    if (snapshot.equals(savedSnapshot)) {
      return;
    }
    Path next = file.resolveSibling(file.getFileName() + ".new");
    try {
      byte[] ciphertext = cipher.encrypt(FORMAT_ID, json.writeValueAsString(snapshot));
      Files.deleteIfExists(next);
      Files.createFile(
          next, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.write(next, ciphertext, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      savedSnapshot = snapshot;
      saveFailing = false;
    } catch (IOException | MissingSecretException failure) {
      if (!saveFailing) {
        LOG.log(
            System.Logger.Level.WARNING,
            "Cannot update the local inventory copy {0}: {1}. Retrying.",
            file,
            failure.getMessage());
      }
      saveFailing = true;
    }
  }

  private static JsonMapper createMapper() {
    SimpleModule types = new SimpleModule();
    // The stored form of a policy supplies defaults for fields that a later release adds.
    registerAsText(types, Policy.class, ClusterEntity::toColumn, ClusterEntity::fromColumn);
    registerAsText(
        types,
        DeclaredRouting.class,
        routing -> Objects.requireNonNullElse(routing.toJson(), "{}"),
        DeclaredRouting::fromJson);
    registerAsText(types, Instant.class, Instant::toString, Instant::parse);
    registerAsText(types, NodeId.class, NodeId::toString, NodeId::of);
    registerAsText(
        types, ClusterId.class, ClusterId::toString, text -> new ClusterId(UUID.fromString(text)));
    return JsonMapper.builder()
        .addModule(types)
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .build();
  }

  private static <T> void registerAsText(
      SimpleModule types, Class<T> type, Function<T, String> format, Function<String, T> parse) {
    types.addSerializer(
        type,
        new JsonSerializer<T>() {
          @Override
          public void serialize(T value, JsonGenerator out, SerializerProvider provider)
              throws IOException {
            out.writeString(format.apply(value));
          }
        });
    types.addDeserializer(
        type,
        new JsonDeserializer<T>() {
          @Override
          public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return parse.apply(in.getText());
          }
        });
    types.addKeyDeserializer(
        type,
        new KeyDeserializer() {
          @Override
          public Object deserializeKey(String key, DeserializationContext context) {
            return parse.apply(key);
          }
        });
  }
}
