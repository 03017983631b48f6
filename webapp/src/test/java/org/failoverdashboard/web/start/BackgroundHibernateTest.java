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
  void startupContinuesWhileCallersWaitForFactory() {
    CompletableFuture<EntityManagerFactory> factoryFuture = new CompletableFuture<>();

    EntityManagerFactory factory = BackgroundHibernate.createInBackground(factoryFuture::join);
    assertThat(new HashSet<>(Set.of(factory))).containsExactly(factory);
    CompletableFuture<String> name = CompletableFuture.supplyAsync(factory::getName);
    assertThat(name).isNotDone();

    factoryFuture.complete(fakeFactory((_, _, _) -> "control"));
    assertThat(name).succeedsWithin(Duration.ofSeconds(20)).isEqualTo("control");
  }

  @Test
  void factoryExceptionsPropagateUnchanged() {
    IllegalStateException failure = new IllegalStateException("closed");
    EntityManagerFactory factory =
        BackgroundHibernate.createInBackground(() ->
            fakeFactory((_, _, _) -> {
              throw failure;
            }));

    assertThatThrownBy(factory::createEntityManager).isSameAs(failure);
  }

  @Test
  void creationFailureIsReportedToEveryCaller() {
    EntityManagerFactory factory =
        BackgroundHibernate.createInBackground(() -> {
          throw new NoClassDefFoundError("an entity");
        });

    assertThatThrownBy(factory::createEntityManager)
        .isInstanceOf(PersistenceException.class)
        .hasRootCauseMessage("an entity");
  }

  private static EntityManagerFactory fakeFactory(InvocationHandler handler) {
    return (EntityManagerFactory)
        Proxy.newProxyInstance(
            BackgroundHibernateTest.class.getClassLoader(),
            new Class<?>[] {EntityManagerFactory.class},
            handler);
  }
}
