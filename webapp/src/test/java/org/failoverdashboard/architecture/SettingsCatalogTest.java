package org.failoverdashboard.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.web.start.SettingValues;
import org.junit.jupiter.api.Test;

/** Keeps the names, types and defaults of settings in the catalog. */
class SettingsCatalogTest {
  private static final Map<String, Setting> BY_PROPERTY =
      Stream.of(Setting.values()).collect(Collectors.toMap(Setting::property, setting -> setting));

  private record Injection(String location, Setting setting, JavaType type) {}

  @Test
  void onlySettingValuesClassUsesMicroProfileConfig() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(SettingValues.class)
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.eclipse.microprofile.config..")
        .check(ProductClasses.classes());
  }

  /** CDI selects the producer by the Java type alone, whatever the setting. */
  @Test
  void settingsAreInjectedWithTheirOwnType() {
    List<Injection> injections = new ArrayList<>();
    ProductClasses.classes().forEach(owner -> injections.addAll(injections(owner)));

    assertThat(injections)
        .hasSizeGreaterThan(30)
        .allSatisfy(injection ->
            assertThat(injection.type().getName().replaceAll("\\w+\\.", ""))
                .as(injection.location())
                .isIn(allowedTypes(injection.setting())));
  }

  @Test
  void libertyUsesOnlySettingsOfTheCatalog() throws IOException {
    assertThat(libertyMatches("(?:\\$\\{|<variable name=\")(failover\\.[a-z.-]+)"))
        .isNotEmpty()
        .allSatisfy(match -> assertThat(BY_PROPERTY).containsKey(match.group(1)));
  }

  @Test
  void libertyDefaultsMatchTheCatalog() throws IOException {
    assertThat(libertyMatches("<variable name=\"([^\"]+)\" defaultValue=\"([^\"]*)\""))
        .filteredOn(match -> BY_PROPERTY.containsKey(match.group(1)))
        .hasSizeGreaterThan(20)
        .allSatisfy(match -> {
          Setting setting = BY_PROPERTY.get(match.group(1));
          // The launcher always sets the database host, so Liberty's default is not documented.
          if (match.group(2).contains("${") || setting == Setting.DB_HOST) {
            assertThat(setting.defaultText()).as(match.group()).startsWith("<");
          } else {
            assertThat(setting.text(null).orElse("")).as(match.group()).isEqualTo(match.group(2));
          }
        });
  }

  private static List<String> allowedTypes(Setting setting) {
    return switch (setting.type().javaType().getSimpleName()) {
      case "Integer" -> List.of("int", "Provider<Integer>");
      case "Boolean" -> List.of("boolean");
      case "List" -> List.of("List<String>");
      case "String" -> List.of("String", "Optional<String>");
      case String other -> List.of(other);
    };
  }

  private static List<Injection> injections(JavaClass owner) {
    Stream<Optional<Injection>> fields =
        owner.getFields().stream()
            .map(field ->
                field
                    .tryGetAnnotationOfType(Setting.Value.class)
                    .map(value ->
                        new Injection(field.getFullName(), value.value(), field.getType())));
    Stream<Optional<Injection>> parameters =
        owner.getCodeUnits().stream()
            .flatMap(method -> method.getParameters().stream())
            .map(parameter ->
                parameter
                    .tryGetAnnotationOfType(Setting.Value.class)
                    .map(value ->
                        new Injection(owner.getName(), value.value(), parameter.getType())));
    return Stream.concat(fields, parameters).flatMap(Optional::stream).toList();
  }

  private static List<MatchResult> libertyMatches(String regex) throws IOException {
    StringBuilder xml = new StringBuilder(Files.readString(Path.of("../server.xml")));
    try (Stream<Path> files = Files.list(Path.of("../liberty-config"))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".xml")).toList()) {
        xml.append(Files.readString(file));
      }
    }
    return Pattern.compile(regex)
        .matcher(xml.toString().replaceAll("(?s)<!--.*?-->", ""))
        .results()
        .toList();
  }
}
