package org.failoverdashboard.monitoring.api.sharing;

/** Reports whether Redis is available for sharing live state between instances. */
public interface RedisHealth {
  /**
   * Whether Redis responds. Returns within 300 ms and caches the result for up to one second, so
   * health checks can call it freely.
   */
  boolean available();
}
