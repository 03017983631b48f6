package org.failoverdashboard.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import java.util.regex.Pattern;

/** The classes that go into the WAR: of the modules and the web application. */
final class ProductClasses {
  private static final Pattern NON_PRODUCT_PATTERN =
      Pattern.compile(".*/org/failoverdashboard/(lab|embedded|fixtures|client|jdbc)/.*");

  private static final JavaClasses CLASSES = importClasses();

  private ProductClasses() {}

  static JavaClasses classes() {
    return CLASSES;
  }

  private static JavaClasses importClasses() {
    return new ClassFileImporter()
        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
        .withImportOption(ProductClasses::isProduct)
        .importPackages("org.failoverdashboard");
  }

  private static boolean isProduct(Location location) {
    return !location.matches(NON_PRODUCT_PATTERN);
  }
}
