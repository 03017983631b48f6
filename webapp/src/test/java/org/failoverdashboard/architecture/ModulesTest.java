package org.failoverdashboard.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.failoverdashboard.core.domain.CandidateSelector;
import org.failoverdashboard.core.domain.OperationBlockers;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.core.readiness.VerdictRules;
import org.failoverdashboard.monitoring.domain.ClusterDiagnoser;
import org.failoverdashboard.regions.domain.PolicyValidator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;

/** Enforces the module boundaries of docs/development/architecture.md. */
final class ModulesTest {
  private static final JavaClasses PRODUCT_CLASSES = ProductClasses.classes();
  private static final String ROOT_PACKAGE = "org.failoverdashboard.";

  /** Pure functions that other modules call to replay or explain a decision. */
  private static final DescribedPredicate<JavaClass> SHARED_RULES =
      belongToAnyOf(
          RuleTable.class,
          VerdictRules.class,
          ReadinessTable.class,
          CandidateSelector.class,
          OperationBlockers.class,
          ClusterDiagnoser.class,
          PolicyValidator.class);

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
      assertThat(PRODUCT_CLASSES.that(resideInAPackage(ROOT_PACKAGE + module + "..")))
          .as(module)
          .isNotEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"regions", "access", "monitoring", "failover", "history", "alerting"})
  void modulesAreUsedOnlyThroughTheirApi(String module) {
    String modulePackage = ROOT_PACKAGE + module + "..";
    noClasses()
        .that()
        .resideOutsideOfPackage(modulePackage)
        .should()
        .dependOnClassesThat(
            resideInAPackage(modulePackage)
                .and(resideOutsideOfPackage(ROOT_PACKAGE + module + ".api.."))
                .and(not(SHARED_RULES)))
        .check(PRODUCT_CLASSES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"regions", "access", "monitoring", "core", "failover", "history", "alerting"})
  void apiDoesNotDependOnItsImplementation(String module) {
    String apiPackage = ROOT_PACKAGE + module + ".api..";
    noClasses()
        .that()
        .resideInAPackage(apiPackage)
        .should()
        .dependOnClassesThat(
            resideInAPackage(ROOT_PACKAGE + module + "..").and(resideOutsideOfPackage(apiPackage)))
        .check(PRODUCT_CLASSES);
  }

  /** The core makes the decisions and plans that the failover module executes. */
  @Test
  void onlyFailoverUsesCoreInternals() {
    noClasses()
        .that()
        .resideOutsideOfPackages(ROOT_PACKAGE + "core..", ROOT_PACKAGE + "failover..")
        .should()
        .dependOnClassesThat(
            resideInAPackage(ROOT_PACKAGE + "core..")
                .and(resideOutsideOfPackage(ROOT_PACKAGE + "core.api.."))
                .and(not(SHARED_RULES)))
        .check(PRODUCT_CLASSES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"regions", "access", "monitoring", "core", "failover", "history", "alerting"})
  void noModuleDependsOnTheWebApplication(String module) {
    noClasses()
        .that()
        .resideInAPackage(ROOT_PACKAGE + module + "..")
        .should()
        .dependOnClassesThat(resideInAPackage(ROOT_PACKAGE + "web.."))
        .check(PRODUCT_CLASSES);
  }

  @ParameterizedTest
  @ValueSource(strings = {"regions", "access", "monitoring", "core", "failover"})
  void onlyAlertingAndTheWebApplicationDependOnHistory(String module) {
    noClasses()
        .that()
        .resideInAPackage(ROOT_PACKAGE + module + "..")
        .should()
        .dependOnClassesThat(resideInAPackage(ROOT_PACKAGE + "history.."))
        .check(PRODUCT_CLASSES);
  }

  @Test
  void onlyTheWebApplicationDependsOnAlerting() {
    noClasses()
        .that()
        .resideOutsideOfPackages(ROOT_PACKAGE + "alerting..", ROOT_PACKAGE + "web..")
        .should()
        .dependOnClassesThat(resideInAPackage(ROOT_PACKAGE + "alerting.."))
        .check(PRODUCT_CLASSES);
  }

  @Test
  void theWarDoesNotDependOnLauncherOrTestTooling() {
    noClasses()
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                ROOT_PACKAGE + "embedded..",
                ROOT_PACKAGE + "lab..",
                ROOT_PACKAGE + "fixtures..",
                ROOT_PACKAGE + "launcher..",
                ROOT_PACKAGE + "bench.."))
        .check(PRODUCT_CLASSES);
  }

  @Test
  void coreModuleHasNoFrameworkDependencies() {
    classes()
        .that()
        .resideInAPackage(ROOT_PACKAGE + "core..")
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(
                "java.lang..",
                "java.time..",
                "java.util..",
                "java.math..",
                "com.fasterxml.jackson.annotation..",
                "org.jspecify..",
                ROOT_PACKAGE + "core..",
                ROOT_PACKAGE + "common..",
                ROOT_PACKAGE + "regions.api..",
                ROOT_PACKAGE + "monitoring.api.."))
        .check(PRODUCT_CLASSES);
  }

  @Test
  void domainPackagesUseNoContainerOrIoClasses() {
    noClasses()
        .that()
        .resideInAPackage(ROOT_PACKAGE + "(*).domain..")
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
        .check(PRODUCT_CLASSES);
  }

  @Test
  void commonDependsOnNoOtherModule() {
    noClasses()
        .that()
        .resideInAPackage(ROOT_PACKAGE + "common..")
        .should()
        .dependOnClassesThat(
            resideInAPackage(ROOT_PACKAGE + ".")
                .and(resideOutsideOfPackage(ROOT_PACKAGE + "common..")))
        .check(PRODUCT_CLASSES);
  }

  @Test
  void productModulesUseTestToolingOnlyInTestScope() throws Exception {
    List<Path> toolingModules = modulesIn("../modules/testing");
    assertThat(toolingModules).isNotEmpty();
    for (Path module :
        Stream.concat(modulesIn("..").stream(), modulesIn("../modules").stream()).toList()) {
      Document pom =
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(module.resolve("pom.xml").toFile());
      for (Path toolingModule : toolingModules) {
        String dependencyXpath =
            "//dependency[artifactId='%s' and not(scope='test')]"
                .formatted(toolingModule.getFileName());
        assertThat(XPathFactory.newInstance().newXPath().evaluate(dependencyXpath, pom))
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
