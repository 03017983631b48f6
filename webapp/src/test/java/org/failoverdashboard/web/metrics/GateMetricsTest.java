package org.failoverdashboard.web.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.failoverdashboard.monitoring.api.gate.GateState;
import org.failoverdashboard.monitoring.api.gate.GateStatus;
import org.junit.jupiter.api.Test;

class GateMetricsTest {
  private final Map<String, Supplier<Double>> gauges = new HashMap<>();
  private final AtomicLong slowedSeconds = new AtomicLong();

  @Test
  void followsTheLatestStatusAndCountsEachSecondOnce() {
    Duration age = Duration.ofMillis(250);
    GateStatus confirming =
        new GateStatus(GateState.CONFIRMING, null, 900, 40L, age, age, Duration.ofMillis(1_500));
    GateMetrics metrics = GateMetrics.register(registry(), "orders", confirming);
    metrics.update(confirming);
    assertThat(value("failover_gate_state confirming")).isOne();
    assertThat(value("failover_gate_limit_bytes orders")).isEqualTo(900);
    assertThat(value("failover_gate_exposure_bytes orders")).isEqualTo(40);
    assertThat(value("failover_gate_exposure_seconds orders")).isEqualTo(0.25);

    metrics.update(
        new GateStatus(GateState.UNKNOWN, null, 900, null, null, null, Duration.ofSeconds(3)));
    assertThat(value("failover_gate_state confirming")).isZero();
    assertThat(value("failover_gate_exposure_bytes orders")).isNaN();
    assertThat(value("failover_gate_commit_wait_seconds orders")).isNaN();
    assertThat(slowedSeconds).hasValue(3);
  }

  private double value(String nameAndLastLabel) {
    return gauges.getOrDefault(nameAndLastLabel, () -> -1.0).get();
  }

  @SuppressWarnings("unchecked")
  private MetricRegistry registry() {
    Counter counter =
        new Counter() {
          @Override
          public void inc() {
            inc(1);
          }

          @Override
          public void inc(long amount) {
            slowedSeconds.addAndGet(amount);
          }

          @Override
          public long getCount() {
            return slowedSeconds.get();
          }
        };
    return (MetricRegistry)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {MetricRegistry.class},
            (_, method, arguments) -> {
              if (method.getName().equals("counter")) {
                return counter;
              }
              Tag[] tags = (Tag[]) arguments[3];
              gauges.put(
                  ((Metadata) arguments[0]).getName() + " " + tags[tags.length - 1].getTagValue(),
                  () -> ((Function<Object, Double>) arguments[2]).apply(arguments[1]));
              return null;
            });
  }
}
