package org.failoverdashboard.regions.api.errors;

/** Thrown when an object was modified after the caller read it. Nothing was changed. */
public class StaleVersionException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public StaleVersionException(String what, long seen, long stored) {
    super(
        what
            + " was modified concurrently: you read version "
            + seen
            + ", but it is now version "
            + stored
            + ". Reload it and repeat your change");
  }
}
