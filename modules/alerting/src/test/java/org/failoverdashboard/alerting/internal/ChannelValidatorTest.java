package org.failoverdashboard.alerting.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.ChannelForm;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChannelValidatorTest {
  @ParameterizedTest
  @CsvSource({
    "https://hooks.slack.com/services/T0/B0/x, SLACK, https://hooks.slack.com",
    "https://prod-7.westeurope.logic.azure.com:443/workflows/x?sig=y, TEAMS,"
        + " https://prod-7.westeurope.logic.azure.com:443",
    "http://alerts.example.com:9093/api/v2/alerts, ALERTMANAGER, http://alerts.example.com:9093",
    "https://example.com/hook?token=x, WEBHOOK, https://example.com",
    "https://hooks.slack.com.example.com/x, WEBHOOK, https://hooks.slack.com.example.com"
  })
  void infersChannelTypeFromAddress(String address, ChannelType type, String expectedDestination) {
    ChannelTarget target = ChannelValidator.validate(form(null, address, null, null));

    assertThat(target.type()).isEqualTo(type);
    assertThat(target.address()).isEqualTo(address);
    assertThat(ChannelValidator.formatDestination(target)).isEqualTo(expectedDestination);
  }

  @Test
  void readsEmailRecipients() {
    ChannelTarget target =
        ChannelValidator.validate(
            form(null, "smtp://mail.example.com:587", "ann@example.com", "bob@example.com"));

    assertThat(target.type()).isEqualTo(ChannelType.EMAIL);
    assertThat(target.sender()).isEqualTo("ann@example.com");
    assertThat(ChannelValidator.formatDestination(target))
        .isEqualTo("bob@example.com via smtp://mail.example.com:587");
  }

  @Test
  void fillsInDefaultAddresses() {
    ChannelForm pagerDutyForm = new ChannelForm("pagerduty", null, "key", null, null, null);
    ChannelForm alertmanagerForm =
        form("alertmanager", "http://alerts.example.com:9093/", null, null);

    assertThat(ChannelValidator.validate(pagerDutyForm).address())
        .isEqualTo("https://events.pagerduty.com/v2/enqueue");
    assertThat(ChannelValidator.validate(alertmanagerForm).address())
        .isEqualTo("http://alerts.example.com:9093/api/v2/alerts");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      textBlock =
          """
          -         | -                            | -       | -     | address | is required
          -         | example.com                  | -       | -     | address | an absolute URL
          -         | https://exa mple.com         | -       | -     | address | is not a valid URL
          -         | https://ann:pw@example.com   | -       | -     | address | must not contain credentials
          -         | ftp://example.com            | -       | -     | address | must begin with https
          fax       | https://example.com          | -       | -     | type    | must be one of
          pagerduty | -                            | -       | -     | secret  | is required
          email     | https://example.com          | a@b     | c@d   | address | must be a mail server
          -         | smtp://mail.example.com      | a@b     | -     | to      | is required
          -         | smtp://mail.example.com      | -       | c@d   | sender  | must be an address
          -         | smtp://mail.example.com      | a@b     | c d@e | to      | must be an address
          """)
  void invalidChannelIsRejectedWithFieldAndReason(
      @Nullable String type,
      @Nullable String address,
      @Nullable String user,
      @Nullable String to,
      String field,
      String reason) {
    assertThatThrownBy(() -> ChannelValidator.validate(form(type, address, user, to)))
        .isInstanceOfSatisfying(
            InvalidInputException.class,
            exception ->
                assertThat(exception.violations())
                    .anySatisfy(violation -> {
                      assertThat(violation.field()).isEqualTo(field);
                      assertThat(violation.reason()).contains(reason);
                    }));
  }

  /** What a header cannot hold would come back in a message that quotes the secret. */
  @Test
  void rejectsInvalidHeaderSecretWithoutQuotingIt() {
    assertThatThrownBy(() ->
            ChannelValidator.validate(
                new ChannelForm(null, "https://example.com", "Bearer €42", null, null, null)))
        .isInstanceOfSatisfying(
            InvalidInputException.class,
            exception ->
                assertThat(exception.violations())
                    .singleElement()
                    .satisfies(violation -> {
                      assertThat(violation.field()).isEqualTo("secret");
                      assertThat(violation.reason()).doesNotContain("42");
                    }));
  }

  @ParameterizedTest
  @CsvSource({
    "http://169.254.169.254/latest, true",
    "http://[fe80::1]:9093/, true",
    "smtp://100.100.100.200, true",
    "http://0.0.0.0/x, true",
    "http://127.0.0.1:9093/x, false",
    "http://10.1.2.3/x, false"
  })
  void rejectsForbiddenAddresses(String address, boolean forbidden) {
    ChannelTarget target = new ChannelTarget(ChannelType.WEBHOOK, address, "", "", "", List.of());

    assertThat(NotificationSender.findForbiddenReason(target).isPresent()).isEqualTo(forbidden);
  }

  @Test
  void editKeepsOmittedFieldsOnlyIfServerIsUnchanged() {
    ChannelTarget before =
        new ChannelTarget(
            ChannelType.EMAIL,
            "smtp://mail.example.com:587",
            "password",
            "ann@example.com",
            "ann@example.com",
            List.of("bob@example.com"));

    assertThat(applyEdit(before, null, null, "eve@example.com"))
        .isEqualTo(
            new ChannelTarget(
                ChannelType.EMAIL,
                before.address(),
                "password",
                "ann@example.com",
                "ann@example.com",
                List.of("eve@example.com")));
    assertThat(applyEdit(before, "smtp://mail.example.com:25", null, null).secret())
        .isEqualTo("password");
    assertThat(applyEdit(before, null, "eve@example.com", null).secret()).isEmpty();
    assertThat(applyEdit(before, "smtp://elsewhere.example.com", "ann@example.com", "c@d").secret())
        .isEmpty();
  }

  private static ChannelTarget applyEdit(
      ChannelTarget before, @Nullable String address, @Nullable String user, @Nullable String to) {
    return ChannelValidator.validate(
        ChannelValidator.fillOmittedFields(form(null, address, user, to), before));
  }

  private static ChannelForm form(
      @Nullable String type, @Nullable String address, @Nullable String user, @Nullable String to) {
    List<@Nullable String> recipients = to == null ? null : Stream.of(to).toList();
    return new ChannelForm(type, address, null, user, null, recipients);
  }
}
