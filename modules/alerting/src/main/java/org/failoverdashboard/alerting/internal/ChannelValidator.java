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
  private static final Map<String, ChannelType> HOSTS =
      Map.of(
          "hooks.slack.com", SLACK,
          "hooks.slack-gov.com", SLACK,
          "logic.azure.com", TEAMS,
          "api.powerplatform.com", TEAMS,
          "events.pagerduty.com", PAGERDUTY,
          "events.eu.pagerduty.com", PAGERDUTY);

  private static final String PAGERDUTY_EVENTS = "https://events.pagerduty.com/v2/enqueue";
  private static final String ALERTS = "/api/v2/alerts";
  private static final Set<String> MAIL = Set.of("smtp", "smtps");
  private static final Set<String> WEB = Set.of("http", "https");
  private static final Pattern MAILBOX = Pattern.compile("[^\\s@<>,;\"]+@[^\\s@<>,;\"]+");
  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9_.-]{0,39}");
  private static final int MOST_MAILBOXES = 50;

  /** The highest character code that is valid in an HTTP header. */
  private static final int LAST_OF_HEADER = 255;

  private final ChannelForm form;
  private final List<Violation> wrong = new ArrayList<>();

  private ChannelValidator(ChannelForm form) {
    this.form = form;
  }

  /**
   * @throws InvalidInputException if the channel name is invalid
   */
  static void name(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new InvalidInputException(
          "name", "must be 1 to 40 lower-case letters, digits or any of - _ . such as on-call");
    }
  }

  /**
   * @throws InvalidInputException with all violations
   */
  static ChannelTarget read(ChannelForm form) {
    ChannelValidator check = new ChannelValidator(form);
    ChannelTarget target = check.target();
    InvalidInputException.throwIfAny(check.wrong);
    return target;
  }

  /**
   * Fills omitted fields from the stored target, but only for the same server, so that secrets
   * never reach another one. An empty string clears a field.
   */
  static ChannelForm completed(ChannelForm form, ChannelTarget before) {
    String type = ReasonValidator.stripped(form.type());
    boolean stays = ReasonValidator.stripped(form.address()).isEmpty();
    if ((!type.isEmpty() && !type.equalsIgnoreCase(before.type().name()))
        || !(stays || isSameServer(ReasonValidator.stripped(form.address()), before.address()))) {
      return form;
    }
    // A password belongs to its user.
    boolean sameUser =
        form.user() == null || ReasonValidator.stripped(form.user()).equals(before.user());
    return new ChannelForm(
        stays ? before.type().name() : form.type(),
        stays ? before.address() : form.address(),
        form.secret() == null && sameUser ? before.secret() : form.secret(),
        form.user() == null ? before.user() : form.user(),
        form.sender() == null && sameUser ? before.sender() : form.sender(),
        form.to() == null ? List.copyOf(before.to()) : form.to());
  }

  private static boolean isSameServer(String address, String before) {
    try {
      URI one = new URI(address);
      URI other = URI.create(before);
      return other.getHost().equalsIgnoreCase(one.getHost())
          && MAIL.contains(other.getScheme()) == MAIL.contains(String.valueOf(one.getScheme()));
    } catch (URISyntaxException unreadable) {
      return false;
    }
  }

  /** Formats the destination for display. Omits the path, which is a secret for Slack and Teams. */
  static String shown(ChannelTarget target) {
    URI address = URI.create(target.address());
    String place = address.getScheme() + "://" + address.getRawAuthority();
    return target.to().isEmpty() ? place : String.join(", ", target.to()) + " via " + place;
  }

  private ChannelTarget target() {
    Optional<ChannelType> named = type();
    String given = text("address", form.address());
    String address =
        given.isEmpty() && named.equals(Optional.of(PAGERDUTY)) ? PAGERDUTY_EVENTS : given;
    URI uri = uri(address);
    ChannelType type = named.orElseGet(() -> guessed(uri));
    Set<String> schemes = type == EMAIL ? MAIL : WEB;
    if (!schemes.contains(String.valueOf(uri.getScheme())) && wrong.isEmpty()) {
      wrong(
          "address",
          type == EMAIL
              ? "must be a mail server, such as smtp://mail.example.com:587"
              : "must begin with https:// or http://");
    }
    String secret = text("secret", form.secret());
    if (type == PAGERDUTY && secret.isEmpty()) {
      wrong("secret", "is required: the routing key of the service's Events API v2 integration");
    }
    if (type != PAGERDUTY
        && type != EMAIL
        && secret.chars().anyMatch(each -> each > LAST_OF_HEADER)) {
      wrong("secret", "contains a character that is not valid in an Authorization header");
    }
    String user = text("user", form.user());
    String sender = text("sender", form.sender());
    return new ChannelTarget(
        type,
        type == ALERTMANAGER && !address.endsWith(ALERTS)
            ? address.replaceFirst("/+$", "") + ALERTS
            : address,
        secret,
        user,
        type == EMAIL ? mailbox("sender", sender.isEmpty() ? user : sender) : "",
        type == EMAIL ? recipients() : List.of());
  }

  private Optional<ChannelType> type() {
    String given = text("type", form.type()).toUpperCase(Locale.ROOT);
    Optional<ChannelType> found =
        Stream.of(ChannelType.values()).filter(type -> type.name().equals(given)).findFirst();
    if (found.isEmpty() && !given.isEmpty()) {
      wrong(
          "type",
          "must be one of "
              + Stream.of(ChannelType.values())
                  .map(type -> type.name().toLowerCase(Locale.ROOT))
                  .collect(Collectors.joining(", "))
              + ", or omitted");
    }
    return found;
  }

  private static ChannelType guessed(URI address) {
    if (MAIL.contains(String.valueOf(address.getScheme()))) {
      return EMAIL;
    }
    if (String.valueOf(address.getPath()).endsWith(ALERTS)) {
      return ALERTMANAGER;
    }
    String host = String.valueOf(address.getHost());
    return HOSTS.entrySet().stream()
        .filter(known -> host.equals(known.getKey()) || host.endsWith("." + known.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(WEBHOOK);
  }

  private URI uri(String address) {
    try {
      URI uri = new URI(address);
      if (address.isEmpty()) {
        wrong(
            "address",
            "is required: the receiver's URL, such as https://hooks.slack.com/services/…");
      } else if (uri.getHost() == null) {
        wrong("address", "must be an absolute URL, such as https://example.com/alerts");
      } else if (uri.getRawUserInfo() != null) {
        wrong("address", "must not contain credentials; use the user and secret fields");
      }
      return uri;
    } catch (URISyntaxException unreadable) {
      // The parser's message quotes the address, which may contain a secret.
      wrong("address", "is not a valid URL");
      return URI.create("");
    }
  }

  private List<String> recipients() {
    List<@Nullable String> given = Objects.requireNonNullElse(form.to(), List.of());
    if (given.isEmpty() || given.size() > MOST_MAILBOXES) {
      wrong("to", "is required: 1 to " + MOST_MAILBOXES + " recipient addresses");
    }
    return given.stream().map(one -> mailbox("to", text("to", one))).toList();
  }

  private String mailbox(String field, String text) {
    if (!MAILBOX.matcher(text).matches()) {
      wrong(field, "must be an address such as on-call@example.com, was \"" + text + "\"");
    }
    return text;
  }

  private String text(String field, @Nullable String given) {
    String text = ReasonValidator.stripped(given);
    if (text.chars().anyMatch(Character::isISOControl)) {
      wrong(field, ReasonValidator.CONTROL_CHARACTERS.reason());
    }
    return text;
  }

  private void wrong(String field, String reason) {
    wrong.add(new Violation(field, reason));
  }
}
