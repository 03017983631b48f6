package org.failoverdashboard.web.releases;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.failoverdashboard.common.StoredNames;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Pins the Java names that are stored or sent as data. Names may be added, but never changed. */
final class StoredNamesTest {
  @Test
  void snapshotsKeepReleasedFieldEnumAndSubtypeNames() throws IOException {
    assertKeepsNames(DecisionSnapshot.class, "snapshot-names.txt");
  }

  @Test
  void webSocketMessagesKeepEveryTypeAndField() throws Exception {
    assertKeepsNames(
        Class.forName("org.failoverdashboard.web.live.PushMessage"), "websocket-names.txt");
  }

  @ParameterizedTest
  @EnumSource
  void storedPoliciesKeepEveryValue(ReleaseFixture release) throws IOException {
    JsonMapper json = new JsonMapper();
    JsonNode stored =
        new YAMLMapper().readTree(release.file("inventory.yaml").toFile()).at("/clusters/0/policy");

    Policy policy = json.treeToValue(stored, PolicyForm.class).or(Policy.FASTEST);

    assertThat(stored).isNotEmpty();
    assertThat(json.readTree(json.writeValueAsString(PolicyForm.of(policy))).properties())
        .containsAll(stored.properties());
  }

  private static void assertKeepsNames(Class<?> root, String file) throws IOException {
    Set<String> names = new TreeSet<>();
    collect(root, "$", new HashSet<>(), names);
    assertThat(Files.readAllLines(ReleaseFixture.SECOND.file(file)))
        .isNotEmpty()
        .filteredOn(name -> !names.contains(name))
        .as("removed or renamed")
        .isEmpty();
  }

  /** Lists names by their path from the root, because most class names are not part of the data. */
  /** The fixtures list names before the REST mapper converts them to snake case. */
  private static String javaCase(String name) {
    return Pattern.compile("_(.)")
        .matcher(name)
        .replaceAll(match -> match.group(1).toUpperCase(Locale.ROOT));
  }

  private static void collect(Type type, String path, Set<Class<?>> parents, Set<String> names) {
    names.add(path);
    if (type instanceof ParameterizedType genericType) {
      for (Type argument : genericType.getActualTypeArguments()) {
        collect(argument, path, parents, names);
      }
    }
    if (!(type instanceof Class<?> rawClass) || !parents.add(rawClass)) {
      return;
    }
    if (rawClass.isEnum()) {
      for (Object constant : rawClass.getEnumConstants()) {
        names.add(path + "=" + StoredNames.of((Enum<?>) constant));
      }
    } else if (rawClass.isRecord()) {
      for (RecordComponent component : rawClass.getRecordComponents()) {
        collect(
            component.getGenericType(),
            path + "." + javaCase(StoredNames.of(component)),
            parents,
            names);
      }
    } else if (rawClass.isAnnotationPresent(JsonSubTypes.class)) {
      for (JsonSubTypes.Type member : rawClass.getAnnotation(JsonSubTypes.class).value()) {
        collect(member.value(), path + ":" + member.name(), parents, names);
      }
    } else if (rawClass.isSealed()) {
      for (Class<?> member : rawClass.getPermittedSubclasses()) {
        collect(member, path + ":" + member.getSimpleName(), parents, names);
      }
    }
    parents.remove(rawClass);
  }
}
