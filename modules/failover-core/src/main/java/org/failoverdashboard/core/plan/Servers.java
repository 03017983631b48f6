package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.failoverdashboard.core.api.Reading;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.Lsn;

/** What a failover does to PostgreSQL servers. Every method may be repeated without harm. */
public interface Servers {
  /**
   * The new primary as it left recovery.
   *
   * @param position where its new timeline stands
   */
  record Promoted(int timeline, Lsn position) {}

  /**
   * Whom a standby streams from, and what.
   *
   * @param connection its {@code primary_conninfo}; empty when it is cut
   * @param database its system identifier, which all copies of one database share
   * @param manager another program that fails it over; empty where none shows
   */
  record Upstream(String connection, String database, String manager) {
    public Upstream(String connection, String database) {
      this(connection, database, "");
    }
  }

  /** Asked before anything is changed there. */
  Upstream upstream(Node standby) throws ServerException;

  /** Empties its {@code primary_conninfo}, waits until its receiver is gone, reads its position. */
  Reading cut(Node standby, Duration patience) throws ServerException, InterruptedException;

  /**
   * Keeps a standby that has lost its primary from reconnecting, without writing to its disk, and
   * returns its final position. {@link #follow}, {@link #restore} or a restart ends the pause.
   */
  default Reading pauseReplication(Node standby, Duration timeout)
      throws ServerException, InterruptedException {
    throw new ServerException(false, "replication cannot be paused on " + standby.name());
  }

  /**
   * Reads a standby that was cut once more, when nothing would keep it in recovery any more, or
   * after that time.
   */
  Reading settled(Reading cut, Duration patience) throws ServerException, InterruptedException;

  /**
   * Makes it leave recovery, and returns when it has; sessions that keep it from replaying what it
   * holds are ended. Refuses a standby that is no longer cut: somebody else has given it an
   * upstream since.
   *
   * @throws RecoveryException when it takes longer; it goes on all the same
   */
  Promoted promote(Node standby, Duration patience) throws ServerException, InterruptedException;

  /** How far a write was acknowledged. */
  enum Proof {
    /** As every commit of a client is. */
    ACKNOWLEDGED,
    /** It is durable on the primary itself; commits wait for a synchronous standby. */
    LOCAL
  }

  /**
   * Has it acknowledge a write of its own.
   *
   * @param standbys whether to wait for the synchronous standbys, as clients' commits do; if not,
   *     {@code ACKNOWLEDGED} is returned only when commits wait for none
   */
  Proof prove(Node primary, boolean standbys, Duration patience)
      throws ServerException, InterruptedException;

  /**
   * Lets it stream from the new primary, and returns when it does, on a later timeline.
   *
   * @param upstream its {@code primary_conninfo} of before, of which host and port are replaced
   * @param after the timeline that the new primary has left
   */
  void follow(Node standby, String upstream, Node primary, int after, Duration patience)
      throws ServerException, InterruptedException;

  /**
   * Takes an old primary out of use, in a way that {@link #unfence} takes back: it is read-only,
   * commits of sessions that insist are not acknowledged, and every session is ended, since an open
   * one may have chosen otherwise.
   *
   * @return how many sessions were ended
   */
  int fence(Node node) throws ServerException;

  /**
   * An old primary that was taken out of use for good.
   *
   * @param sessions how many were ended
   * @param closed the statements by which roles, databases and subscriptions that its fence does
   *     not hold were changed there
   * @param open those that the program may not run
   */
  record Retired(int sessions, List<String> closed, List<String> open) {
    /** What was done, and what is left to people. */
    public String words() {
      return sessions
          + " sessions ended"
          + (closed.isEmpty() ? "" : "; done there: " + String.join("; ", closed))
          + (open.isEmpty()
              ? ""
              : "; still open to them, run as a superuser there: " + String.join("; ", open));
    }
  }

  /**
   * Fences a server whose history is over. What only a rejoin takes back may be changed there; a
   * server on which there is nothing of the kind is merely fenced.
   */
  default Retired retire(Node node) throws ServerException {
    return new Retired(fence(node), List.of(), List.of());
  }

  /**
   * Fences a standby that was told to leave recovery and has not, so that it takes no writes from
   * the moment at which it does.
   *
   * @return whether it was still in recovery when the fence was in force; if not it may have taken
   *     some
   */
  boolean fenceInRecovery(Node standby) throws ServerException, InterruptedException;

  /** Lets a fenced primary take writes again. */
  void unfence(Node node) throws ServerException;

  /**
   * Takes a primary's writers away: transactions are read-only, sessions are ended until none is
   * left, and commits of sessions that insist are not acknowledged.
   *
   * @param term of the switchover; {@link #release} undoes only what was done in the same
   * @return the end of all WAL that may ever have been acknowledged; read when nothing more could
   *     be
   */
  Lsn quiesce(Node primary, long term, Duration patience)
      throws ServerException, InterruptedException;

  /**
   * Ends what a server sends to receivers of these names, and returns when it has. One of them
   * whose standby would stream from there again comes back by itself.
   *
   * @return how many there were
   */
  int endSenders(Node primary, Collection<String> receivers) throws ServerException;

  /**
   * Returns how far the standby holds WAL: when that is as far as that position, or after that
   * time.
   */
  Lsn catchUp(Node standby, Lsn position, Duration patience)
      throws ServerException, InterruptedException;

  /**
   * Takes back what {@link #quiesce} did in that term: it takes writes as before. What was quiesced
   * in another term since stays so.
   */
  void release(Node primary, long term) throws ServerException;

  /**
   * Changes for which standbys the commits of a primary wait; those that wait already, too.
   *
   * @param before {@code synchronous_standby_names} as it was decided on: where it is another by
   *     now somebody has been there, maybe to fence it, and nothing is changed
   * @param names the new value; empty for no standby
   */
  void await(Node primary, String before, String names) throws ServerException;

  /** Gives it back an upstream. */
  void restore(Node standby, String upstream) throws ServerException;
}
