package org.failoverdashboard.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Creates files that hold secrets, and removes temporary directories. */
public final class FileOperations {
  public static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private FileOperations() {}

  /** Replaces a file with an empty one that only its owner can read. */
  static void recreatePrivate(Path file) throws IOException {
    Files.deleteIfExists(file);
    Files.createFile(file, OWNER_ONLY);
  }

  /** Replaces a private file so that a power failure leaves either the old or the new content. */
  public static void writeDurably(Path file, String content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    recreatePrivate(temporary);
    Files.writeString(temporary, content);
    moveDurably(temporary, file);
  }

  /** Renames a file or directory within its directory, and flushes both. */
  public static void moveDurably(Path source, Path target) throws IOException {
    flush(source);
    Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
    flush(target.toAbsolutePath().resolveSibling("."));
  }

  private static void flush(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  /** Deletes a directory with its contents, if it exists. */
  public static void remove(Path directory) {
    try {
      BinaryCache.deleteTree(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot remove " + directory, e);
    }
  }
}
