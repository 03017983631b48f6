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
    Map<?, ?> settingsCopy = new HashMap<>(settings);
    // CDI is not there yet. So nothing is injected into a converter or an entity's listener.
    settingsCopy.remove(ManagedBeanSettings.JAKARTA_CDI_BEAN_MANAGER);
    ClassLoader classLoader = unit.getClassLoader();
    return createInBackground(() -> {
      // Liberty gives up the one that this thread has inherited as soon as its own call returns.
      Thread.currentThread().setContextClassLoader(classLoader);
      return super.createContainerEntityManagerFactory(unit, settingsCopy);
    });
  }

  /** Returns at once, with a factory that passes every call on to the one that is being made. */
  @SuppressWarnings("ReferenceEquality") // a factory equals itself alone, also before it is there
  static EntityManagerFactory createInBackground(Supplier<EntityManagerFactory> factorySupplier) {
    // The container has no threads for an application that has not started.
    CompletableFuture<EntityManagerFactory> factoryFuture =
        CompletableFuture.supplyAsync(
                factorySupplier,
                task -> Thread.ofPlatform().name("start-hibernate").daemon().start(task))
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
                  default -> invokeOnFactory(factoryFuture, method, arguments);
                });
  }

  private static @Nullable Object invokeOnFactory(
      CompletableFuture<EntityManagerFactory> factoryFuture,
      Method method,
      Object @Nullable [] arguments)
      throws Throwable {
    try {
      return method.invoke(factoryFuture.join(), arguments);
    } catch (CompletionException creationFailure) {
      throw new PersistenceException("Hibernate could not be set up", creationFailure.getCause());
    } catch (InvocationTargetException invocationFailure) {
      throw invocationFailure.getTargetException();
    }
  }
}
