package org.failoverdashboard.regions.api.errors;

/** Thrown when an object was modified after the caller read it. Nothing was changed. */
public class StaleVersionException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public StaleVersionException(String subject, long expectedVersion, long storedVersion) {
    super(
        subject
            + " was modified concurrently: you read version "
            + expectedVersion
            + ", but it is now version "
            + storedVersion
            + ". Reload it and repeat your change");
  }
}
