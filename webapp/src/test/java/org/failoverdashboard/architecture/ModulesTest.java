package org.failoverdashboard.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;

/** Enforces the module boundaries of docs/development/architecture.md. */
final class ModulesTest {
  private static final JavaClasses PRODUCT = ProductClasses.classes();
  private static final String ROOT = "org.failoverdashboard.";

  @Test
  void everyModuleIsScanned() {
    for (String module :
        List.of(
            "common",
            "regions",
            "access",
            "monitoring",
            "core",
            "failover",
            "history",
            "alerting",
            "web")) {
      assertThat(PRODUCT.that(resideInAPackage(ROOT + module + ".."))).as(module).isNotEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"regions", "access", "monitoring", "failover", "history", "alerting"})
  void modulesAreUsedOnlyThroughTheirApi(String module) {
    String inside = ROOT + module + "..";
    noClasses()
        .that()
        .resideOutsideOfPackage(inside)
        .should()
        .dependOnClassesThat(
            resideInAPackage(inside).and(resideOutsideOfPackage(ROOT + module + ".api..")))
        .check(PRODUCT);
  }

  /** The core makes the decisions and plans that the failover module executes. */
  @Test
  void onlyFailoverUsesCoreInternals() {
    noClasses()
        .that()
        .resideOutsideOfPackages(ROOT + "core..", ROOT + "failover..")
        .should()
        .dependOnClassesThat(
            resideInAPackage(ROOT + "core..").and(resideOutsideOfPackage(ROOT + "core.api..")))
        .check(PRODUCT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"regions", "access", "monitoring", "core", "failover", "history", "alerting"})
  void noModuleDependsOnTheWebApplication(String module) {
    noClasses()
        .that()
        .resideInAPackage(ROOT + module + "..")
        .should()
        .dependOnClassesThat(resideInAPackage(ROOT + "web.."))
        .check(PRODUCT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"regions", "access", "monitoring", "core", "failover"})
  void onlyAlertingAndTheWebApplicationDependOnHistory(String module) {
    noClasses()
        .that()
        .resideInAPackage(ROOT + module + "..")
        .should()
        .dependOnClassesThat(resideInAPackage(ROOT + "history.."))
        .check(PRODUCT);
  }

  @Test
  void onlyTheWebApplicationDependsOnAlerting() {
    noClasses()
        .that()
        .resideOutsideOfPackages(ROOT + "alerting..", ROOT + "web..")
        .should()
        .dependOnClassesThat(resideInAPackage(ROOT + "alerting.."))
        .check(PRODUCT);
  }

  @Test
  void theWarDoesNotDependOnLauncherOrTestTooling() {
    noClasses()
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                ROOT + "embedded..",
                ROOT + "lab..",
                ROOT + "fixtures..",
                ROOT + "launcher..",
                ROOT + "bench.."))
        .check(PRODUCT);
  }

  @Test
  void theCoreIsPureJava() {
    classes()
        .that()
        .resideInAPackage(ROOT + "core..")
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(
                "java.lang..",
                "java.time..",
                "java.util..",
                "java.math..",
                "org.jspecify..",
                ROOT + "core..",
                ROOT + "common..",
                ROOT + "regions.api..",
                ROOT + "monitoring.api.."))
        .check(PRODUCT);
  }

  @Test
  void domainPackagesUseNoContainerOrIoClasses() {
    noClasses()
        .that()
        .resideInAPackage(ROOT + "(*).domain..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                "jakarta..",
                "java.sql..",
                "java.net..",
                "java.nio.file..",
                "java.nio.channels..",
                "org.redisson..",
                "org.hibernate..",
                "org.eclipse.microprofile.."))
        .check(PRODUCT);
  }

  @Test
  void commonDependsOnNoOtherModule() {
    noClasses()
        .that()
        .resideInAPackage(ROOT + "common..")
        .should()
        .dependOnClassesThat(
            resideInAPackage(ROOT + ".").and(resideOutsideOfPackage(ROOT + "common..")))
        .check(PRODUCT);
  }

  @Test
  void productModulesUseTestToolingOnlyInTestScope() throws Exception {
    List<Path> tooling = modulesIn("../modules/testing");
    assertThat(tooling).isNotEmpty();
    for (Path module :
        Stream.concat(modulesIn("..").stream(), modulesIn("../modules").stream()).toList()) {
      Document pom =
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(module.resolve("pom.xml").toFile());
      for (Path tool : tooling) {
        String dependency =
            "//dependency[artifactId='%s' and not(scope='test')]".formatted(tool.getFileName());
        assertThat(XPathFactory.newInstance().newXPath().evaluate(dependency, pom))
            .as(module.toString())
            .isEmpty();
      }
    }
  }

  private static List<Path> modulesIn(String directory) throws Exception {
    try (Stream<Path> children = Files.list(Path.of(directory))) {
      return children.filter(child -> Files.exists(child.resolve("pom.xml"))).toList();
    }
  }
}
