package org.failoverdashboard.web.security;

import jakarta.inject.Inject;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.web.problem.Problem;
import org.failoverdashboard.web.problem.ProblemWriter;
import org.failoverdashboard.web.problem.Problems;

/**
 * Reads every form before anybody else does, wherever it is sent: the container reads one whole as
 * soon as somebody asks for any parameter. The thread that reads waits for the sender: whoever
 * sends a byte now and then holds it, and a hundred of them would hold all. So only few are waited
 * for at once. An honest form is there as soon as its headers are.
 */
public class IncomingForms extends HttpFilter {
  private static final long serialVersionUID = 1;
  private static final int MOST = 12;
  private static final int MOST_OF_ONE = 6;
  private static final int TOO_MANY = 429;

  private static final Problem UNREADABLE =
      Problem.of(
          "invalid-input",
          HttpServletResponse.SC_BAD_REQUEST,
          "The input cannot be taken",
          "The form is not encoded as forms are.");

  /** In bytes: a name, a password and what Faces adds. */
  private static final long OF_STRANGERS = 64L << 10;

  /** In bytes: an inventory of 1 MiB, of which each sign may be encoded as three. */
  private static final long OF_PEOPLE = 4L << 20;

  private static final String FORM = "application/x-www-form-urlencoded";
  private static final String PARTS = "multipart/";
  private static final Problem ENDLESS =
      Problem.of(
          "length-required",
          HttpServletResponse.SC_LENGTH_REQUIRED,
          "Length Required",
          "A form says in Content-Length how long it is.");
  private static final Problem PACKED =
      Problem.of(
          "unsupported-media-type",
          HttpServletResponse.SC_UNSUPPORTED_MEDIA_TYPE,
          "Unsupported Media Type",
          "A form is sent as " + FORM + ", not compressed, and without files.");

  private final transient Turnstile strangers = new Turnstile(MOST, MOST_OF_ONE);
  private final transient Turnstile people = new Turnstile(MOST, MOST_OF_ONE);
  @Inject private transient ProblemWriter problems;

  @Override
  protected void doFilter(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    Optional<Problem> refusal = isForm(request) ? read(request) : Optional.empty();
    if (refusal.isEmpty()) {
      chain.doFilter(request, response);
      return;
    }
    if (refusal.get().status() == TOO_MANY) {
      response.setHeader("Retry-After", "1");
    }
    // Otherwise the rest of the form would be waited for, to find the next request behind it.
    response.setHeader("Connection", "close");
    problems.tell(refusal.get(), request, response);
  }

  /** Why it was not read; empty when it was. */
  private Optional<Problem> read(HttpServletRequest request) throws IOException {
    Optional<Identity> who = RequestIdentity.in(request);
    Optional<Problem> refusal = refusal(request, who.isPresent());
    if (refusal.isPresent()) {
      return refusal;
    }
    return who.isPresent()
        ? read(request, people, who.get().principal())
        : read(request, strangers, request.getRemoteAddr());
  }

  private static Optional<Problem> read(
      HttpServletRequest request, Turnstile turnstile, String sender) throws IOException {
    if (!turnstile.enter(sender)) {
      return Optional.of(Problems.tooMany("Too many forms are being waited for; send it again."));
    }
    try {
      if (request.getCharacterEncoding() == null) {
        request.setCharacterEncoding(StandardCharsets.UTF_8.name());
      }
      Objects.requireNonNull(request.getParameterMap());
      return Optional.empty();
    } catch (IllegalArgumentException undecodable) {
      return Optional.of(UNREADABLE);
    } finally {
      turnstile.leave(sender);
    }
  }

  /** The container looks at no method's case, and neither does this. */
  private static boolean isForm(HttpServletRequest request) {
    String type = type(request);
    return request.getMethod().equalsIgnoreCase("POST")
        && (type.startsWith(FORM) || type.startsWith(PARTS));
  }

  /**
   * The container makes room for as much as the sender announces before the first byte is there,
   * and without an announcement, or where it is packed, for as much as comes.
   *
   * @param known whether it is known who sends it
   * @return empty when it may be read
   */
  private static Optional<Problem> refusal(HttpServletRequest form, boolean known) {
    if (type(form).startsWith(PARTS) || form.getHeader("Content-Encoding") != null) {
      return Optional.of(PACKED);
    }
    long length = form.getContentLengthLong();
    if (length < 0 || form.getHeader("Transfer-Encoding") != null) {
      return Optional.of(ENDLESS);
    }
    long most = known ? OF_PEOPLE : OF_STRANGERS;
    return length > most ? Optional.of(tooLarge(most)) : Optional.empty();
  }

  private static Problem tooLarge(long most) {
    return Problem.of(
        "request-entity-too-large",
        HttpServletResponse.SC_REQUEST_ENTITY_TOO_LARGE,
        "Request Entity Too Large",
        "The form is larger than " + most + " bytes.");
  }

  private static String type(HttpServletRequest request) {
    String type = request.getContentType();
    return type == null ? "" : type.strip().toLowerCase(Locale.ROOT);
  }
}
