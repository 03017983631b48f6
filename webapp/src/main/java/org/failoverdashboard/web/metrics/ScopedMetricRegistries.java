package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.Annotated;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.inject.Inject;
import java.lang.annotation.Annotation;
import java.lang.reflect.Member;
import java.lang.reflect.Type;
import java.util.Set;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.annotation.RegistryScope;
import org.jspecify.annotations.Nullable;

/**
 * Looks up metric registries by a scope name chosen at run time. Registration scans the whole
 * registry: 22,000 metrics take minutes in one registry and three seconds in a thousand. All scopes
 * appear at /metrics.
 */
@ApplicationScoped
class ScopedMetricRegistries {
  @Inject private BeanManager beans;

  /** The one of that scope, which is also the label {@code mp_scope}; made where there is none. */
  MetricRegistry forScope(String scope) {
    CreationalContext<?> context = beans.createCreationalContext(null);
    return (MetricRegistry) beans.getInjectableReference(new Place(scope), context);
  }

  /**
   * As a field that says {@code @Inject @RegistryScope(scope = ...)}: MicroProfile Metrics 5.1,
   * "Metrics with custom scopes", has no other way to one.
   */
  private record Place(String name) implements InjectionPoint, Annotated {
    private record Scope(String scope) implements RegistryScope {
      @Override
      public Class<? extends Annotation> annotationType() {
        return RegistryScope.class;
      }
    }

    @Override
    public Type getType() {
      return MetricRegistry.class;
    }

    @Override
    public Set<Annotation> getQualifiers() {
      return getAnnotations();
    }

    @Override
    public @Nullable Bean<?> getBean() {
      return null;
    }

    @Override
    public @Nullable Member getMember() {
      return null;
    }

    @Override
    public Annotated getAnnotated() {
      return this;
    }

    @Override
    public boolean isDelegate() {
      return false;
    }

    @Override
    public boolean isTransient() {
      return false;
    }

    @Override
    public Type getBaseType() {
      return MetricRegistry.class;
    }

    @Override
    public Set<Type> getTypeClosure() {
      return Set.of(MetricRegistry.class, Object.class);
    }

    @Override
    public <T extends Annotation> @Nullable T getAnnotation(Class<T> type) {
      return isAnnotationPresent(type) ? type.cast(new Scope(name)) : null;
    }

    @Override
    public <T extends Annotation> Set<T> getAnnotations(Class<T> type) {
      return isAnnotationPresent(type) ? Set.of(type.cast(new Scope(name))) : Set.of();
    }

    @Override
    public Set<Annotation> getAnnotations() {
      return Set.of(new Scope(name));
    }

    @Override
    public boolean isAnnotationPresent(Class<? extends Annotation> type) {
      return type == RegistryScope.class;
    }
  }
}
