package org.failoverdashboard.group.domain;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything that Raft stores. Each change increments the revision, and Raft accepts one change for
 * each revision.
 *
 * @param switchoverTarget the member for which the primary should stop
 * @param failedPrimary an elected member that never committed; others are preferred to it
 * @param slowPrimaries members that were recently replaced because commits took too long
 */
public record GroupState(
    long revision,
    UUID id,
    int postgresVersion,
    List<Member> members,
    Epoch epoch,
    @Nullable String switchoverTarget,
    @Nullable String failedPrimary,
    @Nullable Invitation invitation,
    List<String> slowPrimaries) {
  public static final int SIZE = 3;

  /** Release 0.2.0 omits the slow primaries. */
  public GroupState {
    slowPrimaries = Objects.requireNonNullElse(slowPrimaries, List.of());
  }

  public static GroupState first(UUID id, int postgresVersion, Member member) {
    return new GroupState(
        1,
        id,
        postgresVersion,
        List.of(member),
        Epoch.first(member.id()),
        null,
        null,
        null,
        List.of());
  }

  public Optional<Member> member(String memberId) {
    return members.stream().filter(it -> it.id().equals(memberId)).findFirst();
  }

  public Optional<Member> memberWithKey(String fingerprint) {
    return members.stream().filter(it -> it.keys().contains(fingerprint)).findFirst();
  }

  public List<String> memberIds() {
    return members.stream().map(Member::id).toList();
  }

  public Optional<Member> primary() {
    return epoch.hasPrimary() ? member(epoch.primary()) : Optional.empty();
  }

  GroupState with(Epoch next) {
    return with(next, slowPrimaries);
  }

  GroupState with(Epoch next, List<String> newSlowPrimaries) {
    boolean failed = !next.hasPrimary() && epoch.phase() == Epoch.Phase.PROMOTION;
    return new GroupState(
        revision + 1,
        id,
        postgresVersion,
        members,
        next,
        next.hasPrimary() ? null : switchoverTarget,
        failed ? epoch.primary() : null,
        invitation,
        newSlowPrimaries);
  }

  GroupState with(List<Member> newMembers, @Nullable Invitation newInvitation) {
    return new GroupState(
        revision + 1,
        id,
        postgresVersion,
        newMembers,
        epoch,
        switchoverTarget,
        failedPrimary,
        newInvitation,
        slowPrimaries);
  }

  GroupState switchingTo(String member) {
    return new GroupState(
        revision + 1,
        id,
        postgresVersion,
        members,
        epoch,
        member,
        failedPrimary,
        invitation,
        slowPrimaries);
  }

  /** Replaces any earlier token with one that admits one host. */
  public GroupState invite(String secret, Instant expiresAt) {
    if (members.size() == SIZE) {
      throw new GroupException(
          "The group already has three members. To replace one, stop it and run ./failover group remove NAME.");
    }
    return with(members, new Invitation(Invitation.digestOf(secret), expiresAt, 1));
  }

  /**
   * Adds a member, which votes once it has the data. It may repeat a request whose response was
   * lost.
   */
  public GroupState admit(Member joining, String secret, Instant now) {
    String remedy = " Create a new one with ./failover group invite on a member.";
    if (invitation == null || !invitation.digest().equals(Invitation.digestOf(secret))) {
      throw new GroupException("The join token is wrong, or a newer one has replaced it." + remedy);
    }
    if (!now.isBefore(invitation.expiresAt())) {
      throw new GroupException("The join token has expired." + remedy);
    }
    if (members.contains(joining)) {
      return with(members, invitation);
    }
    if (invitation.remainingJoins() == 0) {
      throw new GroupException("The join token is used up." + remedy);
    }
    for (Member member : members) {
      if (member.name().equals(joining.name())
          || member.address().equals(joining.address())
          || member.id().equals(joining.id())) {
        throw new GroupException(
            "The member %1$s at %2$s has the same name or address. Choose another, or run ./failover group remove %1$s on a member."
                .formatted(member.name(), member.address()));
      }
    }
    return with(
        Stream.concat(members.stream(), Stream.of(joining)).toList(),
        new Invitation(
            invitation.digest(), invitation.expiresAt(), invitation.remainingJoins() - 1));
  }
}
