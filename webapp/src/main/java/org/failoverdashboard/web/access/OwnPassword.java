package org.failoverdashboard.web.access;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import org.failoverdashboard.access.api.People;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.web.problem.TooManyAttemptsException;
import org.failoverdashboard.web.security.Answer;
import org.failoverdashboard.web.security.SignIn;

/**
 * Changes the caller's password after verifying the current one. Attempts are throttled like
 * sign-ins, so a hijacked session cannot guess passwords faster.
 */
@RequestScoped
public class OwnPassword {
  @Inject private People people;
  @Inject private Caller caller;
  @Inject private SignIn signIn;
  @Inject private HttpServletRequest request;

  /**
   * @throws InvalidInputException if the old password is wrong or the new one is too weak
   * @throws TooManyAttemptsException after too many wrong passwords
   */
  public void change(String old, String wanted) {
    String name = caller.person();
    switch (signIn.byPassword(name, old, request.getRemoteAddr())) {
      case Answer.Known _ -> people.changeOwnPassword(name, old, wanted);
      case Answer.Expired _ ->
          throw new InvalidInputException(
              "old_password", "has expired; ask an administrator for a new one");
      case Answer.Unknown _ ->
          throw new InvalidInputException("old_password", "is not your password");
      case Answer.Wait wait -> throw new TooManyAttemptsException(wait.seconds());
    }
  }
}
