package org.failoverdashboard.web.page;

import com.fasterxml.jackson.core.JsonProcessingException;
import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.component.UIComponent;
import jakarta.faces.component.UIForm;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.web.access.FormActionAuthorizer;
import org.failoverdashboard.web.problem.Problem;
import org.failoverdashboard.web.problem.ProblemFactory;
import org.failoverdashboard.web.rest.DurabilityBarrier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the actions of forms. A change runs at most once and ends in a redirect, so that reloading
 * the page cannot repeat it. A refusal stays on the page, next to its field.
 */
@Named
@RequestScoped
public class FormActions {
  private static final FormResult REPEATED =
      FormResult.warningOf(
          "This form was already submitted, so it was not run again. Check its result.");
  private static final FormResult UNAVAILABLE =
      FormResult.warningOf(
          "This action is no longer available, because the page or your permissions have changed."
              + " Nothing was changed.");

  @Inject private SubmittedForm form;
  @Inject private AcceptedSubmissions submissions;
  @Inject private DurabilityBarrier durabilityBarrier;

  /** Runs a change, and redirects to the path with a confirming sentence. */
  void change(Runnable change, String result, String path) {
    change(
        () -> {
          change.run();
          return FormResult.of(result);
        },
        path);
  }

  /** Runs a change and redirects to the path, or stays on the page and shows the errors. */
  void change(Supplier<FormResult> change, String path) {
    String submission = submissionDigest();
    if (!submissions.claim(submission)) {
      redirect(REPEATED, path);
      return;
    }
    long lostCountBefore = durabilityBarrier.before();
    Optional<FormResult> result = query(change);
    if (result.isEmpty()) {
      submissions.release(submission);
    } else if (durabilityBarrier.awaitDurable(lostCountBefore)) {
      redirect(result.get(), path);
    } else {
      String warning = ProblemFactory.notRecorded().detail();
      redirect(new FormResult(warning, true, result.get().details(), result.get().secret()), path);
    }
  }

  /** Runs something that is safe to repeat. Returns empty, and shows the errors, if it fails. */
  <T> Optional<T> query(Supplier<T> query) {
    try {
      return Optional.of(query.get());
    } catch (RuntimeException failure) {
      Throwable reason =
          failure.getCause() instanceof JsonProcessingException malformed ? malformed : failure;
      show(ProblemFactory.of(reason).orElseThrow(() -> failure));
      return Optional.empty();
    }
  }

  private void show(Problem problem) {
    for (Violation violation : problem.errors()) {
      form.addError(violation.field(), violation.reason());
    }
    form.askForSecretsAgain();
    if (problem.status() == HttpServletResponse.SC_PRECONDITION_FAILED) {
      form.addError(
          "",
          "Nothing was saved, because what this page showed was changed elsewhere. The page now shows the current state with your input. Check it, and submit again.");
      form.showStoredValues();
    } else if (problem.errors().isEmpty()) {
      form.addError("", problem.detail());
    }
  }

  /** The parameters include the page's nonce, so the same input on a new page is no repetition. */
  private static String submissionDigest() {
    return PreviewDigest.of(
        List.copyOf(
            new TreeMap<>(
                    FacesContext.getCurrentInstance().getExternalContext().getRequestParameterMap())
                .entrySet()));
  }

  private static void redirect(FormResult result, String path) {
    var context = FacesContext.getCurrentInstance().getExternalContext();
    try {
      result.send(
          (HttpServletRequest) context.getRequest(), (HttpServletResponse) context.getResponse());
      context.redirect(context.getRequestContextPath() + path);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Returns what to show above the page about the last submission, or null. */
  public @Nullable FormResult getResult() {
    FacesContext faces = FacesContext.getCurrentInstance();
    if (faces.isPostback() && !showsOutcome(faces)) {
      return UNAVAILABLE;
    }
    return (FormResult) faces.getExternalContext().getRequestMap().get(FormResult.class.getName());
  }

  /** Faces is silent about a button or form that the page no longer renders. */
  private static boolean showsOutcome(FacesContext faces) {
    return (faces.isValidationFailed() || FormActionAuthorizer.hasRun(faces))
        && showsSubmittedForm(faces.getViewRoot());
  }

  private static boolean showsSubmittedForm(UIComponent component) {
    boolean hasForm =
        component instanceof UIForm form
            ? form.isSubmitted()
            : component.getChildren().stream().anyMatch(FormActions::showsSubmittedForm);
    // This order matters: whether the result itself is rendered depends on this method.
    return hasForm && component.isRendered();
  }
}
