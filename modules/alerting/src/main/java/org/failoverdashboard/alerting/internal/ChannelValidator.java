package org.failoverdashboard.alerting.internal;

import static org.failoverdashboard.alerting.api.ChannelType.ALERTMANAGER;
import static org.failoverdashboard.alerting.api.ChannelType.EMAIL;
import static org.failoverdashboard.alerting.api.ChannelType.PAGERDUTY;
import static org.failoverdashboard.alerting.api.ChannelType.SLACK;
import static org.failoverdashboard.alerting.api.ChannelType.TEAMS;
import static org.failoverdashboard.alerting.api.ChannelType.WEBHOOK;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.ChannelForm;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.text.ReasonValidator;
import org.jspecify.annotations.Nullable;

/** Validates a channel form and converts it to a {@link ChannelTarget}. */
final class ChannelValidator {
  /** Host name suffixes that identify the channel type. */
  private static final Map<String, ChannelType> TYPES_BY_HOST =
      Map.of(
          "hooks.slack.com", SLACK,
          "hooks.slack-gov.com", SLACK,
          "logic.azure.com", TEAMS,
          "api.powerplatform.com", TEAMS,
          "events.pagerduty.com", PAGERDUTY,
          "events.eu.pagerduty.com", PAGERDUTY);

  private static final String PAGERDUTY_EVENTS_URL = "https://events.pagerduty.com/v2/enqueue";
  private static final String ALERTMANAGER_PATH = "/api/v2/alerts";
  private static final Set<String> MAIL_SCHEMES = Set.of("smtp", "smtps");
  private static final Set<String> HTTP_SCHEMES = Set.of("http", "https");
  private static final Pattern EMAIL_PATTERN = Pattern.compile("[^\\s@<>,;\"]+@[^\\s@<>,;\"]+");
  private static final Pattern NAME_PATTERN = Pattern.compile("[a-z0-9][a-z0-9_.-]{0,39}");
  private static final int MAX_RECIPIENTS = 50;

  /** The highest character code that is valid in an HTTP header. */
  private static final int MAX_HEADER_CHAR_CODE = 255;

  private final ChannelForm form;
  private final List<Violation> violations = new ArrayList<>();

  private ChannelValidator(ChannelForm form) {
    this.form = form;
  }

  /**
   * @throws InvalidInputException if the channel name is invalid
   */
  static void validateName(String name) {
    if (!NAME_PATTERN.matcher(name).matches()) {
      throw new InvalidInputException(
          "name", "must be 1 to 40 lower-case letters, digits or any of - _ . such as on-call");
    }
  }

  /**
   * @throws InvalidInputException with all violations
   */
  static ChannelTarget validate(ChannelForm form) {
    ChannelValidator validator = new ChannelValidator(form);
    ChannelTarget target = validator.parseTarget();
    InvalidInputException.throwIfAny(validator.violations);
    return target;
  }

  /**
   * Fills omitted fields from the stored target, but only for the same server, so that secrets
   * never reach another one. An empty string clears a field.
   */
  static ChannelForm fillOmittedFields(ChannelForm form, ChannelTarget before) {
    String type = ReasonValidator.stripped(form.type());
    boolean addressOmitted = ReasonValidator.stripped(form.address()).isEmpty();
    if ((!type.isEmpty() && !type.equalsIgnoreCase(before.type().name()))
        || !(addressOmitted
            || isSameServer(ReasonValidator.stripped(form.address()), before.address()))) {
      return form;
    }
    // A password belongs to its user.
    boolean sameUser =
        form.user() == null || ReasonValidator.stripped(form.user()).equals(before.user());
    return new ChannelForm(
        addressOmitted ? before.type().name() : form.type(),
        addressOmitted ? before.address() : form.address(),
        form.secret() == null && sameUser ? before.secret() : form.secret(),
        form.user() == null ? before.user() : form.user(),
        form.sender() == null && sameUser ? before.sender() : form.sender(),
        form.to() == null ? List.copyOf(before.to()) : form.to());
  }

  private static boolean isSameServer(String address, String before) {
    try {
      URI uri = new URI(address);
      URI previousUri = URI.create(before);
      return previousUri.getHost().equalsIgnoreCase(uri.getHost())
          && MAIL_SCHEMES.contains(previousUri.getScheme())
              == MAIL_SCHEMES.contains(String.valueOf(uri.getScheme()));
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /** Formats the destination for display. Omits the path, which is a secret for Slack and Teams. */
  static String formatDestination(ChannelTarget target) {
    URI address = URI.create(target.address());
    String origin = address.getScheme() + "://" + address.getRawAuthority();
    return target.to().isEmpty() ? origin : String.join(", ", target.to()) + " via " + origin;
  }

  private ChannelTarget parseTarget() {
    Optional<ChannelType> explicitType = parseType();
    String rawAddress = validateText("address", form.address());
    String address =
        rawAddress.isEmpty() && explicitType.equals(Optional.of(PAGERDUTY))
            ? PAGERDUTY_EVENTS_URL
            : rawAddress;
    URI uri = parseUri(address);
    ChannelType type = explicitType.orElseGet(() -> inferType(uri));
    Set<String> allowedSchemes = type == EMAIL ? MAIL_SCHEMES : HTTP_SCHEMES;
    if (!allowedSchemes.contains(String.valueOf(uri.getScheme())) && violations.isEmpty()) {
      addViolation(
          "address",
          type == EMAIL
              ? "must be a mail server, such as smtp://mail.example.com:587"
              : "must begin with https:// or http://");
    }
    String secret = validateText("secret", form.secret());
    if (type == PAGERDUTY && secret.isEmpty()) {
      addViolation(
          "secret", "is required: the routing key of the service's Events API v2 integration");
    }
    if (type != PAGERDUTY
        && type != EMAIL
        && secret.chars().anyMatch(character -> character > MAX_HEADER_CHAR_CODE)) {
      addViolation("secret", "contains a character that is not valid in an Authorization header");
    }
    String user = validateText("user", form.user());
    String sender = validateText("sender", form.sender());
    return new ChannelTarget(
        type,
        type == ALERTMANAGER && !address.endsWith(ALERTMANAGER_PATH)
            ? address.replaceFirst("/+$", "") + ALERTMANAGER_PATH
            : address,
        secret,
        user,
        type == EMAIL ? validateEmailAddress("sender", sender.isEmpty() ? user : sender) : "",
        type == EMAIL ? parseRecipients() : List.of());
  }

  private Optional<ChannelType> parseType() {
    String typeName = validateText("type", form.type()).toUpperCase(Locale.ROOT);
    Optional<ChannelType> matchingType =
        Stream.of(ChannelType.values()).filter(type -> type.name().equals(typeName)).findFirst();
    if (matchingType.isEmpty() && !typeName.isEmpty()) {
      addViolation(
          "type",
          "must be one of "
              + Stream.of(ChannelType.values())
                  .map(type -> type.name().toLowerCase(Locale.ROOT))
                  .collect(Collectors.joining(", "))
              + ", or omitted");
    }
    return matchingType;
  }

  private static ChannelType inferType(URI address) {
    if (MAIL_SCHEMES.contains(String.valueOf(address.getScheme()))) {
      return EMAIL;
    }
    if (String.valueOf(address.getPath()).endsWith(ALERTMANAGER_PATH)) {
      return ALERTMANAGER;
    }
    String host = String.valueOf(address.getHost());
    return TYPES_BY_HOST.entrySet().stream()
        .filter(entry -> host.equals(entry.getKey()) || host.endsWith("." + entry.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(WEBHOOK);
  }

  private URI parseUri(String address) {
    try {
      URI uri = new URI(address);
      if (address.isEmpty()) {
        addViolation(
            "address",
            "is required: the receiver's URL, such as https://hooks.slack.com/services/…");
      } else if (uri.getHost() == null) {
        addViolation("address", "must be an absolute URL, such as https://example.com/alerts");
      } else if (uri.getRawUserInfo() != null) {
        addViolation("address", "must not contain credentials; use the user and secret fields");
      }
      return uri;
    } catch (URISyntaxException e) {
      // The parser's message quotes the address, which may contain a secret.
      addViolation("address", "is not a valid URL");
      return URI.create("");
    }
  }

  private List<String> parseRecipients() {
    List<@Nullable String> addresses = Objects.requireNonNullElse(form.to(), List.of());
    if (addresses.isEmpty() || addresses.size() > MAX_RECIPIENTS) {
      addViolation("to", "is required: 1 to " + MAX_RECIPIENTS + " recipient addresses");
    }
    return addresses.stream()
        .map(recipient -> validateEmailAddress("to", validateText("to", recipient)))
        .toList();
  }

  private String validateEmailAddress(String field, String text) {
    if (!EMAIL_PATTERN.matcher(text).matches()) {
      addViolation(field, "must be an address such as on-call@example.com, was \"" + text + "\"");
    }
    return text;
  }

  private String validateText(String field, @Nullable String value) {
    String text = ReasonValidator.stripped(value);
    if (text.chars().anyMatch(Character::isISOControl)) {
      addViolation(field, ReasonValidator.CONTROL_CHARACTER_VIOLATION.reason());
    }
    return text;
  }

  private void addViolation(String field, String reason) {
    violations.add(new Violation(field, reason));
  }
}
