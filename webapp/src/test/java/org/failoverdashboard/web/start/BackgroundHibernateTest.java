package org.failoverdashboard.web.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class BackgroundHibernateTest {
  @Test
  void theStartGoesOnAndWhoeverUsesTheFactoryWaitsForIt() {
    CompletableFuture<EntityManagerFactory> made = new CompletableFuture<>();

    EntityManagerFactory factory = BackgroundHibernate.begin(made::join);
    assertThat(new HashSet<>(Set.of(factory))).containsExactly(factory);
    CompletableFuture<String> name = CompletableFuture.supplyAsync(factory::getName);
    assertThat(name).isNotDone();

    made.complete(answering((_, _, _) -> "control"));
    assertThat(name).succeedsWithin(Duration.ofSeconds(20)).isEqualTo("control");
  }

  @Test
  void whatTheFactoryThrowsStaysWhatItIs() {
    IllegalStateException closed = new IllegalStateException("closed");
    EntityManagerFactory factory =
        BackgroundHibernate.begin(() ->
            answering((_, _, _) -> {
              throw closed;
            }));

    assertThatThrownBy(factory::createEntityManager).isSameAs(closed);
  }

  @Test
  void whyThereIsNoneIsToldToEverybodyWhoNeedsIt() {
    EntityManagerFactory factory =
        BackgroundHibernate.begin(() -> {
          throw new NoClassDefFoundError("an entity");
        });

    assertThatThrownBy(factory::createEntityManager)
        .isInstanceOf(PersistenceException.class)
        .hasRootCauseMessage("an entity");
  }

  private static EntityManagerFactory answering(InvocationHandler answers) {
    return (EntityManagerFactory)
        Proxy.newProxyInstance(
            BackgroundHibernateTest.class.getClassLoader(),
            new Class<?>[] {EntityManagerFactory.class},
            answers);
  }
}
