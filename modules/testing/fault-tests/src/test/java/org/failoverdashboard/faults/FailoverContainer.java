package org.failoverdashboard.faults;

import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.enterprise.inject.spi.ProcessAnnotatedType;
import jakarta.enterprise.util.TypeLiteral;
import jakarta.inject.Inject;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.failover.internal.FailoverLifecycle;
import org.jboss.weld.bootstrap.spi.BeanDiscoveryMode;
import org.jboss.weld.environment.se.Weld;

/**
 * Wires the failover module with CDI, as Liberty does. The test supplies the other modules' beans.
 */
final class FailoverContainer implements Extension {
  private static final Set<String> SERVER_ONLY =
      Set.of("FailoverEnvironment", "LeaseTimer", "Watchdog", "WatchdogLifecycle");

  private final Map<Type, Object> beans;

  private FailoverContainer(Map<Type, Object> beans) {
    this.beans = beans;
  }

  static SeContainer start(Map<Type, Object> beans, Map<Setting, String> settings) {
    Map<Type, Object> allBeans = new HashMap<>(beans);
    allBeans.put(Settings.class, new Settings(settings));
    return new Weld(UUID.randomUUID().toString())
        .disableDiscovery()
        .skipShutdownHook()
        .property("org.jboss.weld.bootstrap.concurrentDeployment", false)
        .property("org.jboss.weld.bootstrap.preloaderThreadPoolSize", 0)
        .setBeanDiscoveryMode(BeanDiscoveryMode.ANNOTATED)
        .addPackage(true, FailoverLifecycle.class)
        .addBeanClass(SettingProducers.class)
        .addExtension(new FailoverContainer(allBeans))
        .initialize();
  }

  static List<PeriodicTask> tasks(SeContainer container) {
    return Stream.concat(
            container.select(PeriodicTask.class).stream(),
            container.select(new TypeLiteral<List<PeriodicTask>>() {}).stream()
                .flatMap(List::stream))
        .toList();
  }

  void vetoServerBeans(@Observes ProcessAnnotatedType<?> type) {
    if (SERVER_ONLY.contains(type.getAnnotatedType().getJavaClass().getSimpleName())) {
      type.veto();
    }
  }

  void addBeans(@Observes AfterBeanDiscovery discovery) {
    beans.forEach((type, bean) ->
        discovery.addBean().id(type.getTypeName()).types(type).createWith(_ -> bean));
  }

  private record Settings(Map<Setting, String> values) {}

  @Dependent
  static final class SettingProducers {
    @Inject private Settings settings;

    @Produces
    @Setting.Value(Setting.CONF)
    Optional<String> optionalText(InjectionPoint point) {
      return Optional.ofNullable(
          settings.values().get(point.getAnnotated().getAnnotation(Setting.Value.class).value()));
    }

    @Produces
    @Setting.Value(Setting.CONF)
    String text(InjectionPoint point) {
      return optionalText(point).orElseThrow();
    }

    @Produces
    @Setting.Value(Setting.CONF)
    Duration duration(InjectionPoint point) {
      return Duration.parse(text(point));
    }

    @Produces
    @Setting.Value(Setting.CONF)
    int number(InjectionPoint point) {
      Setting setting = point.getAnnotated().getAnnotation(Setting.Value.class).value();
      return Integer.parseInt(optionalText(point).orElse(setting.defaultText()));
    }
  }
}
