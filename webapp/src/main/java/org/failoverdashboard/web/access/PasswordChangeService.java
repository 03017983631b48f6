package org.failoverdashboard.web.access;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import org.failoverdashboard.access.api.UserService;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.web.problem.TooManyAttemptsException;
import org.failoverdashboard.web.security.AuthenticationResult;
import org.failoverdashboard.web.security.AuthenticationService;

/**
 * Changes the caller's password after verifying the current one. Attempts are throttled like
 * sign-ins, so a hijacked session cannot guess passwords faster.
 */
@RequestScoped
public class PasswordChangeService {
  @Inject private UserService userService;
  @Inject private Caller caller;
  @Inject private AuthenticationService authenticationService;
  @Inject private HttpServletRequest request;

  /**
   * @throws InvalidInputException if the old password is wrong or the new one is too weak
   * @throws TooManyAttemptsException after too many wrong passwords
   */
  public void change(String oldPassword, String newPassword) {
    String username = caller.username();
    switch (authenticationService.byPassword(username, oldPassword, request.getRemoteAddr())) {
      case AuthenticationResult.Authenticated _ ->
          userService.changeOwnPassword(username, oldPassword, newPassword);
      case AuthenticationResult.Expired _ ->
          throw new InvalidInputException(
              "old_password", "has expired; ask an administrator for a new one");
      case AuthenticationResult.Unauthenticated _ ->
          throw new InvalidInputException("old_password", "is not your password");
      case AuthenticationResult.Throttled throttled ->
          throw new TooManyAttemptsException(throttled.seconds());
    }
  }
}
