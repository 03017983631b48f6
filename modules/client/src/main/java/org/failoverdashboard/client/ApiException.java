package org.failoverdashboard.client;

import org.jspecify.annotations.Nullable;

/** A REST request that failed or got no response. */
public final class ApiException extends ClientException {
  static final int NO_RESPONSE = 0;
  private static final long serialVersionUID = 1L;

  private final int httpStatus;

  ApiException(int httpStatus, String message, @Nullable Throwable cause) {
    super(
        httpStatus == 409 || httpStatus == 412 ? ExitStatus.REFUSED : ExitStatus.FAILED,
        message,
        cause);
    this.httpStatus = httpStatus;
  }

  /** Whether the same request may succeed later, for example after an instance has restarted. */
  public boolean isTransient() {
    return httpStatus == NO_RESPONSE || httpStatus == 429 || httpStatus >= 500;
  }
}
