package org.failoverdashboard.regions.api.edits;

/** Statistics of the inventory query cache. */
public interface QueryCacheStats {
  /** Returns the number of cache hits since startup. */
  long hits();

  /** Returns the number of cache misses since startup. */
  long misses();

  /** Returns the current number of entries. */
  long entries();
}
