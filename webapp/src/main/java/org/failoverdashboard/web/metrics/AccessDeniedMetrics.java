package org.failoverdashboard.web.metrics;

import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.inject.Inject;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.web.security.AuthenticationEvents.Rejection;

/** Counts denied access attempts by kind. Every counter exists from startup. */
@SingletonBean
public class AccessDeniedMetrics {
  /** What was wrong with an attempt. */
  enum Kind {
    WRONG_PASSWORD,
    LOCKED_OUT,
    NO_RIGHT,
    REPLAYED_TOKEN,
    INVALID_TOKEN,
    PROVIDER_REFUSED,
    CROSS_ORIGIN
  }

  private static final Map<String, Kind> KIND_BY_EVENT_TYPE =
      Map.of(
          "access.password.wrong", Kind.WRONG_PASSWORD,
          "access.denied", Kind.NO_RIGHT,
          "access.session.replayed", Kind.REPLAYED_TOKEN,
          "access.provider.refused", Kind.PROVIDER_REFUSED);

  private static final Metadata DENIED_METADATA =
      Metrics.metadata("failover_access_denied_total", "Access attempts denied since startup");

  /** Each once: a registry looks through all it has whenever it is asked for a counter. */
  private final Map<Kind, Counter> deniedCounters = new EnumMap<>(Kind.class);

  @Inject
  public AccessDeniedMetrics(MetricRegistry registry) {
    for (Kind kind : Kind.values()) {
      Tag tag = new Tag("kind", Metrics.label(kind));
      deniedCounters.put(kind, registry.counter(DENIED_METADATA, tag));
    }
  }

  /** They are there before anything is denied. */
  void register(@Observes Startup startup) {}

  void onEvent(@Observes(during = TransactionPhase.AFTER_SUCCESS) DomainEvent event) {
    Kind kind = KIND_BY_EVENT_TYPE.get(event.type());
    if (kind != null) {
      countDenial(kind);
    }
  }

  /** Each of them; of events there are fewer. */
  void onRejection(@Observes Rejection rejection) {
    Kind kind =
        switch (rejection.kind()) {
          case LOCKED_OUT -> Kind.LOCKED_OUT;
          case INVALID_TOKEN -> Kind.INVALID_TOKEN;
          case CROSS_ORIGIN -> Kind.CROSS_ORIGIN;
        };
    countDenial(kind);
  }

  private void countDenial(Kind kind) {
    Objects.requireNonNull(deniedCounters.get(kind)).inc();
  }
}
