package org.failoverdashboard.web.start;

import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import jakarta.persistence.spi.PersistenceUnitInfo;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.hibernate.cfg.ManagedBeanSettings;
import org.hibernate.jpa.HibernatePersistenceProvider;
import org.jspecify.annotations.Nullable;

/**
 * Initializes Hibernate on a background thread, in parallel with CDI, which saves seconds at
 * startup. {@code persistence.xml} names this provider. Calls to the factory block until it is
 * ready.
 */
public final class BackgroundHibernate extends HibernatePersistenceProvider {
  private static final Logger LOG = System.getLogger(BackgroundHibernate.class.getName());

  @Override
  public EntityManagerFactory createContainerEntityManagerFactory(
      PersistenceUnitInfo unit, Map<?, ?> settings) {
    Map<?, ?> own = new HashMap<>(settings);
    // CDI is not there yet. So nothing is injected into a converter or an entity's listener.
    own.remove(ManagedBeanSettings.JAKARTA_CDI_BEAN_MANAGER);
    ClassLoader application = unit.getClassLoader();
    return begin(() -> {
      // Liberty gives up the one that this thread has inherited as soon as its own call returns.
      Thread.currentThread().setContextClassLoader(application);
      return super.createContainerEntityManagerFactory(unit, own);
    });
  }

  /** Returns at once, with a factory that passes every call on to the one that is being made. */
  @SuppressWarnings("ReferenceEquality") // a factory equals itself alone, also before it is there
  static EntityManagerFactory begin(Supplier<EntityManagerFactory> making) {
    // The container has no threads for an application that has not started.
    CompletableFuture<EntityManagerFactory> made =
        CompletableFuture.supplyAsync(
                making, work -> Thread.ofPlatform().name("start-hibernate").daemon().start(work))
            .whenComplete((_, failure) -> {
              if (failure != null) {
                LOG.log(Level.ERROR, "Hibernate could not be set up", failure);
              }
            });
    return (EntityManagerFactory)
        Proxy.newProxyInstance(
            BackgroundHibernate.class.getClassLoader(),
            new Class<?>[] {EntityManagerFactory.class},
            (factory, method, arguments) ->
                switch (method.getName()) {
                  case "equals" -> factory == arguments[0];
                  case "hashCode" -> System.identityHashCode(factory);
                  default -> call(made, method, arguments);
                });
  }

  private static @Nullable Object call(
      CompletableFuture<EntityManagerFactory> made, Method method, Object @Nullable [] arguments)
      throws Throwable {
    try {
      return method.invoke(made.join(), arguments);
    } catch (CompletionException unmade) {
      throw new PersistenceException("Hibernate could not be set up", unmade.getCause());
    } catch (InvocationTargetException thrown) {
      throw thrown.getTargetException();
    }
  }
}
