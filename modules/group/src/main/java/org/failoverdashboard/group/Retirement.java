package org.failoverdashboard.group;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;
import org.failoverdashboard.group.network.Channel;
import org.failoverdashboard.group.network.MemberKeys;
import org.failoverdashboard.group.network.Request;

/**
 * Stops the members of a group that a recovery has replaced. Two of them would otherwise run a
 * second installation.
 */
final class Retirement {
  private static final Logger LOG = System.getLogger(Retirement.class.getName());

  private final GroupFiles files;
  private final MemberState shared;
  private final AtomicBoolean due = new AtomicBoolean(true);
  private final Set<String> notified = new HashSet<>();

  Retirement(GroupFiles files, MemberState shared) {
    this.files = files;
    this.shared = shared;
  }

  /** Keeps what the new group needs to authenticate to the members of the former ones. */
  static void inherit(GroupFiles former, GroupFiles successor) throws IOException {
    for (GroupFiles group :
        Stream.concat(predecessors(former).stream(), Stream.of(former)).toList()) {
      GroupFiles kept =
          new GroupFiles(
              Files.createDirectories(
                  successor.predecessors().resolve(group.state().id().toString())));
      FileOperations.moveDurably(
          Files.copy(
              group.key(), kept.root().resolve("key.new"), StandardCopyOption.COPY_ATTRIBUTES),
          kept.key());
      kept.save(group.self());
      kept.save(group.state());
    }
  }

  /** A retirement outlasts a restart. */
  void restore() throws IOException {
    if (Files.exists(files.retired())) {
      shared.dismiss(Files.readString(files.retired()));
    }
  }

  void accept(Member sender) throws IOException {
    String reason =
        "%s is retired, because failover group recover on %s has replaced its group. Stop it, and join the new group with an empty data directory."
            .formatted(files.self().name(), sender.name());
    shared.dismiss(reason);
    FileOperations.writeDurably(files.retired(), reason);
  }

  /** A former member shows itself by rejecting the new key, so its address needs no polling. */
  void onFailedHandshake() {
    due.set(true);
  }

  void notifyFormerMembers() throws IOException {
    if (!due.getAndSet(false)) {
      return;
    }
    for (GroupFiles former : predecessors(files)) {
      for (Member member : former.state().members()) {
        if (!member.id().equals(former.self().id()) && !notified.contains(member.id())) {
          retire(member, new MemberKeys(former.key()));
        }
      }
    }
  }

  private void retire(Member member, MemberKeys formerKeys) {
    try (Channel channel =
        Channel.request(formerKeys, member.address(), member.keys(), Request.RETIRE, "")) {
      channel.response(Boolean.class);
      notified.add(member.id());
      LOG.log(
          Level.WARNING,
          "{0} of the former group has returned, and is now retired.",
          member.name());
    } catch (IOException | GroupException e) {
      LOG.log(Level.DEBUG, "Cannot retire " + member.name(), e);
    }
  }

  private static List<GroupFiles> predecessors(GroupFiles group) throws IOException {
    try (Stream<Path> directories =
        Files.exists(group.predecessors()) ? Files.list(group.predecessors()) : Stream.empty()) {
      return directories.map(GroupFiles::new).toList();
    }
  }
}
