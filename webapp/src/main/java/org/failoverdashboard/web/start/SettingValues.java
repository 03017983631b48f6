package org.failoverdashboard.web.start;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.failoverdashboard.common.settings.Setting;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the values of settings from MicroProfile Config. CDI requires a setting in each
 * producer's qualifier, but ignores it.
 */
@ApplicationScoped
public class SettingValues {
  @Inject private Config config;

  /** Returns the configured text, without a default or validation. */
  public Optional<String> lookup(String name) {
    return config.getOptionalValue(name, String.class);
  }

  /** Stops startup for an invalid value, even if its bean would only be created later. */
  void validate(@Observes Startup startup, BeanManager beans) {
    beans.getBeans(Object.class, Any.Literal.INSTANCE).stream()
        .flatMap(bean -> bean.getInjectionPoints().stream())
        .filter(point -> point.getType() instanceof Class)
        .flatMap(SettingValues::settings)
        .forEach(setting -> setting.parse(Object.class, configuredValue(setting)));
  }

  @Produces
  @Setting.Value(Setting.CONF)
  Optional<String> optionalText(InjectionPoint point) {
    return settings(point).findFirst().flatMap(setting -> setting.text(configuredValue(setting)));
  }

  @Produces
  @Setting.Value(Setting.CONF)
  String text(InjectionPoint point) {
    return injectedValue(String.class, point);
  }

  @Produces
  @Setting.Value(Setting.CONF)
  Integer number(InjectionPoint point) {
    return injectedValue(Integer.class, point);
  }

  @Produces
  @Setting.Value(Setting.CONF)
  Boolean flag(InjectionPoint point) {
    return injectedValue(Boolean.class, point);
  }

  @Produces
  @Setting.Value(Setting.CONF)
  Duration duration(InjectionPoint point) {
    return injectedValue(Duration.class, point);
  }

  @Produces
  @Setting.Value(Setting.CONF)
  @SuppressWarnings("unchecked")
  List<String> list(InjectionPoint point) {
    return optionalText(point).isEmpty() ? List.of() : injectedValue(List.class, point);
  }

  private <T> T injectedValue(Class<T> type, InjectionPoint point) {
    Setting setting = settings(point).findFirst().orElseThrow();
    return setting.parse(type, configuredValue(setting));
  }

  private @Nullable String configuredValue(Setting setting) {
    return lookup(setting.property()).orElse(null);
  }

  private static Stream<Setting> settings(InjectionPoint point) {
    return point.getQualifiers().stream()
        .flatMap(qualifier ->
            qualifier instanceof Setting.Value valueQualifier
                ? Stream.of(valueQualifier.value())
                : Stream.empty());
  }
}
