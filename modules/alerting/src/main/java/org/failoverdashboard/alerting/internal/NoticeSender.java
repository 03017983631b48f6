package org.failoverdashboard.alerting.internal;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.domain.Notice;
import org.failoverdashboard.alerting.domain.NoticeBodies;
import org.failoverdashboard.regions.api.network.ForbiddenAddresses;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/** Sends a notice to a channel, whatever takes it there. */
final class NoticeSender {
  private final NoticeBodies bodies;
  private final HttpSender web;
  private final MailSender mail;
  private final Time time;

  /**
   * @param tls whose certificates count
   */
  NoticeSender(NoticeBodies bodies, ObjectMapper json, SSLContext tls, Time time) {
    this.bodies = bodies;
    this.web = new HttpSender(json, tls);
    this.mail = new MailSender(bodies, tls);
    this.time = time;
  }

  /**
   * Why nothing is ever sent there, a sentence. Asked before each notice as well: a name may lead
   * elsewhere since it was saved.
   */
  static Optional<String> refusal(ChannelTarget target) {
    return Optional.ofNullable(URI.create(target.address()).getHost())
        .flatMap(ForbiddenAddresses::refusal);
  }

  /**
   * @param channel its name
   */
  Receipt send(Notice notice, ChannelTarget target, String channel) throws InterruptedException {
    Optional<String> refusal = refusal(target);
    if (refusal.isPresent()) {
      return new Receipt.Refused(refusal.get());
    }
    return target.type() == ChannelType.EMAIL
        ? mail.send(notice, target, time.now())
        : web.send(target, bodies.of(notice, target, channel, time.now()));
  }

  /** What a channel said to a notice. */
  sealed interface Receipt {
    /**
     * @param leftOut who did not get it though others did, a sentence; null when all did
     */
    record Taken(String said, @Nullable String leftOut) implements Receipt {
      Taken(String said) {
        this(said, null);
      }
    }

    /**
     * It takes nothing now.
     *
     * @param wanted how long it wants to be left alone; zero when it does not say
     */
    record Later(String why, Duration wanted) implements Receipt {}

    /** Why nothing is sent over a connection that is not safe, a sentence. */
    static String untrusted(SSLException why) {
      return "Its certificate is not trusted, or it speaks no TLS. If your own authority signed it,"
          + " name that in FAILOVER_ALERTS_CA_FILE. "
          + why.getMessage();
    }

    /** It does not want this one as it is; another it may take. */
    record Refused(String why) implements Receipt {}
  }
}
