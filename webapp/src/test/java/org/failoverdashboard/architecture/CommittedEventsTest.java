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
  void eventListenersRunOnlyAfterCommit() {
    List<JavaParameter> listenerParameters =
        ProductClasses.classes().stream()
            .map(JavaClass::getMethods)
            .flatMap(methods -> methods.stream().flatMap(method -> method.getParameters().stream()))
            .filter(parameter ->
                parameter.isAnnotatedWith(Observes.class)
                    && parameter.getRawType().isEquivalentTo(DomainEvent.class))
            .toList();

    assertThat(listenerParameters)
        .isNotEmpty()
        .allSatisfy(parameter ->
            assertThat(parameter.getAnnotationOfType(Observes.class).during())
                .isEqualTo(TransactionPhase.AFTER_SUCCESS));
  }
}
