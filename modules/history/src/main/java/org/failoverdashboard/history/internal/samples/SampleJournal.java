package org.failoverdashboard.history.internal.samples;

import java.util.List;
import org.failoverdashboard.history.api.charts.NodeSample;

/** Buffers samples while the control database is unavailable. Used by one thread. */
public interface SampleJournal {
  /** Appends all samples; returns false if they cannot be stored. */
  boolean append(List<NodeSample> samples);

  /** The oldest batch that is kept. */
  List<NodeSample> oldest();

  /** Removes the entries last returned by {@link #oldest}. */
  void removeOldest();

  /** How many are kept; may be asked by any thread. */
  long samples();

  /** How many were kept and could not be read again; may be asked by any thread. */
  long lost();

  /** A disabled journal, which leaves pending entries in memory. */
  SampleJournal NONE =
      new SampleJournal() {
        @Override
        public boolean append(List<NodeSample> samples) {
          return false;
        }

        @Override
        public List<NodeSample> oldest() {
          return List.of();
        }

        @Override
        public void removeOldest() {}

        @Override
        public long samples() {
          return 0;
        }

        @Override
        public long lost() {
          return 0;
        }

        @Override
        public String toString() {
          return "memory";
        }
      };
}
