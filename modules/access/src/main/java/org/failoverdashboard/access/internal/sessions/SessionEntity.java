package org.failoverdashboard.access.internal.sessions;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;
import java.util.UUID;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.OwnSession;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.SessionClient;
import org.jspecify.annotations.Nullable;

/** A row of {@code person_session}. */
@Entity
@Table(name = "person_session")
public class SessionEntity {
  @Id private UUID id = new UUID(0, 0);

  @Column(name = "person")
  private String user = "";

  private long stamp;

  @Column(name = "ends_at")
  private Instant ends = Instant.EPOCH;

  @Column(name = "ended_at")
  private @Nullable Instant endedAt;

  @Column(name = "begun_at")
  private @Nullable Instant begunAt;

  @Column(name = "used_at")
  private Instant usedAt = Instant.EPOCH;

  /** The IP address of the last use; null for sessions from earlier releases. */
  private @Nullable String address;

  private @Nullable String browser;

  protected SessionEntity() {}

  SessionEntity(SessionRepository.NewSession newSession) {
    Session session = newSession.session();
    begunAt = newSession.at();
    markUsed(newSession.at(), newSession.client());
    id = session.id();
    user = session.user();
    stamp = session.stamp();
    ends = session.ends();
  }

  @Nullable Instant endedAt() {
    return endedAt;
  }

  Instant usedAt() {
    return usedAt;
  }

  final void markUsed(Instant now, SessionClient client) {
    usedAt = now;
    address = client.address();
    browser = client.browser();
  }

  void end(Instant now) {
    if (endedAt == null) {
      endedAt = now;
    }
  }

  boolean belongsTo(Identity identity) {
    return user.equals(identity.name()) && stamp == identity.stamp();
  }

  OwnSession toOwnSession(@Nullable UUID current) {
    return new OwnSession(id, begunAt, usedAt, ends, address, browser, id.equals(current));
  }

  Session toSession() {
    return new Session(id, user, stamp, ends);
  }
}
