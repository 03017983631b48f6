package org.failoverdashboard.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaParameter;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import java.util.List;
import org.failoverdashboard.common.events.DomainEvent;
import org.junit.jupiter.api.Test;

/** Checks that events of a transaction that rolls back are never counted or published. */
final class CommittedEventsTest {
  @Test
  void eventObserversRunOnlyAfterCommit() {
    List<JavaParameter> heard =
        ProductClasses.classes().stream()
            .map(JavaClass::getMethods)
            .flatMap(methods -> methods.stream().flatMap(each -> each.getParameters().stream()))
            .filter(each ->
                each.isAnnotatedWith(Observes.class)
                    && each.getRawType().isEquivalentTo(DomainEvent.class))
            .toList();

    assertThat(heard)
        .isNotEmpty()
        .allSatisfy(each ->
            assertThat(each.getAnnotationOfType(Observes.class).during())
                .isEqualTo(TransactionPhase.AFTER_SUCCESS));
  }
}
