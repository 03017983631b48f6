package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xml.sax.InputSource;

/** Runs the test script with real Maven on small modules that inherit the project's POM. */
@Tag("storage")
final class IntegrationTestStatusIT {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final String SCRIPT =
      "REPO=$PWD; . \"$0/maven.sh\"; . \"$0/test.sh\"; integration_tests '*IT'";

  @TempDir private Path checkout;

  @Test
  void failuresAndCrashesFailTheRunEvenIfALaterModulePasses() throws Exception {
    for (String file : new String[] {"mvnw", ".mvn"}) {
      Files.createSymbolicLink(checkout.resolve(file), ROOT.resolve(file));
    }
    writePom(
        checkout,
        """
        <artifactId>all</artifactId><packaging>pom</packaging>
        <modules>
          <module>modules/failing</module><module>modules/crashing</module><module>modules/common</module>
        </modules>
        """);
    writeModule("failing", "throw new AssertionError();");
    writeModule("crashing", "Runtime.getRuntime().halt(1);");
    writeModule("common", "");

    Process process =
        new ProcessBuilder("bash", "-c", SCRIPT, ROOT.resolve("scripts").toString())
            .directory(checkout.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(process.waitFor()).as(output).isNotZero();
    assertThat(output)
        .containsPattern(":verify .* on project failing")
        .containsPattern(":verify .* on project crashing")
        .doesNotContain("on project common");
  }

  private void writeModule(String name, String testBody)
      throws IOException, XPathExpressionException {
    Path module = checkout.resolve("modules").resolve(name);
    Path source =
        Files.createDirectories(module.resolve("target/test-classes")).resolve("SampleIT.java");
    writePom(module, "<artifactId>" + name + "</artifactId>");
    Files.writeString(
        source, "class SampleIT { @org.junit.jupiter.api.Test void run() { " + testBody + " } }");
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, source.toString()))
        .isZero();
  }

  private static void writePom(Path directory, String content)
      throws IOException, XPathExpressionException {
    InputSource parent = new InputSource(ROOT.resolve("pom.xml").toUri().toString());
    String version =
        XPathFactory.newInstance().newXPath().evaluate("/*/*[local-name()='version']", parent);
    Files.writeString(
        directory.resolve("pom.xml"),
        """
        <project>
          <modelVersion>4.0.0</modelVersion>
          <parent>
            <groupId>org.failoverdashboard</groupId><artifactId>failover-dashboard</artifactId>
            <version>%s</version><relativePath>%s</relativePath>
          </parent>
          %s
        </project>
        """
            .formatted(version, directory.toRealPath().relativize(ROOT), content));
  }
}
