package org.failoverdashboard.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaField;
import jakarta.annotation.Resource;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/**
 * Checks that control database connections are unshareable. Liberty reserves a shareable connection
 * until the thread's task ends, even after close. Supervisor tasks never end, so they would exhaust
 * the pool.
 */
class UnsharedConnectionsTest {
  @Test
  void noConnectionToTheControlDatabaseIsShared() {
    List<JavaField> dataSourceFields =
        ProductClasses.classes().stream()
            .flatMap(type -> type.getFields().stream())
            .filter(field -> field.getRawType().isEquivalentTo(DataSource.class))
            .filter(field -> field.isAnnotatedWith(Resource.class))
            .toList();

    assertThat(dataSourceFields)
        .hasSizeGreaterThan(3)
        .noneMatch(field -> field.getAnnotationOfType(Resource.class).shareable());
  }
}
