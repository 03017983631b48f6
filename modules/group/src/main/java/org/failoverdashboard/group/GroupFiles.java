package org.failoverdashboard.group;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.network.Json;

/** The directory {@code group} in a member's data directory. */
public record GroupFiles(Path root) {
  public static GroupFiles in(Path dataDirectory) {
    return new GroupFiles(dataDirectory.resolve("group"));
  }

  public boolean exists() {
    return Files.exists(root);
  }

  public Path dataDirectory() {
    return Objects.requireNonNull(root.getParent());
  }

  public Path postgres() {
    return root.resolve("postgres");
  }

  public Path status() {
    return root.resolve("status.json");
  }

  Path raft() {
    return root.resolve("raft");
  }

  Path key() {
    return root.resolve("key.p12");
  }

  Path predecessors() {
    return root.resolve("predecessors");
  }

  Path retired() {
    return root.resolve("retired");
  }

  /** Returns this member as it joined. */
  public Member self() throws IOException {
    return Json.read(Files.readString(root.resolve("member.json")), Member.class);
  }

  public GroupState state() throws IOException {
    return Json.read(Files.readString(root.resolve("state.json")), GroupState.class);
  }

  void save(Member self) throws IOException {
    FileOperations.writeDurably(root.resolve("member.json"), Json.write(self));
  }

  void save(GroupState state) {
    try {
      FileOperations.writeDurably(root.resolve("state.json"), Json.write(state));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot store the group's state in " + root, e);
    }
  }

  /** The padding reserves space, so that the status can still report a full disk. */
  void save(GroupStatus status) throws IOException {
    String text = "%-12000s".formatted(Json.write(status));
    try {
      Files.move(
          Files.writeString(root.resolve("status.new"), text),
          status(),
          StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException _) {
      Files.writeString(status(), text, StandardOpenOption.WRITE);
    }
  }
}
