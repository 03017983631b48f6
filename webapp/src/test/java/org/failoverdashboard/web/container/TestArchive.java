package org.failoverdashboard.web.container;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.Assertions;
import org.awaitility.Awaitility;
import org.hamcrest.Matcher;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.spec.WebArchive;

/** Adds the tests and Arquillian's public runner servlet to the built WAR. */
final class TestArchive {
  private static final String PUBLIC_URL_PATTERN = "<url-pattern>/lb/*</url-pattern>";
  private static final String ARQUILLIAN_URL_PATTERN =
      "<url-pattern>/ArquillianServletRunnerEE9</url-pattern>";

  private TestArchive() {}

  static WebArchive create(Class<?>... tests) {
    Path warFile = ServerFiles.serverDirectory().resolve("apps/failover.war");
    try {
      String description =
          Files.readString(
              ServerFiles.buildDirectory().resolveSibling("src/main/webapp/WEB-INF/web.xml"));
      return ShrinkWrap.createFromZipFile(WebArchive.class, warFile.toFile())
          .addClasses(tests)
          .addAsWebInfResource(
              new StringAsset("<web-ext><context-root uri=\"/\"/></web-ext>"), "ibm-web-ext.xml")
          .addAsLibraries(jarOf(Assertions.class), jarOf(Awaitility.class), jarOf(Matcher.class))
          .setWebXML(
              new StringAsset(
                  description.replace(
                      PUBLIC_URL_PATTERN, PUBLIC_URL_PATTERN + ARQUILLIAN_URL_PATTERN)));
    } catch (IOException | URISyntaxException e) {
      throw new IllegalStateException("Cannot read the WAR " + warFile, e);
    }
  }

  private static File jarOf(Class<?> type) throws URISyntaxException {
    return new File(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }
}
