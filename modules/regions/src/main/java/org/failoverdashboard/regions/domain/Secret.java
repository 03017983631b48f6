package org.failoverdashboard.regions.domain;

/** The source of a node's password. No variant reveals the password in {@code toString}. */
public sealed interface Secret {
  /** A variable of the environment or a file: {@code env:NAME}, {@code file:PATH}. */
  record Reference(String text) implements Secret {}

  /** A submitted password that has not been encrypted yet. */
  record Plain(String password) implements Secret {
    @Override
    public String toString() {
      return "Plain[***]";
    }
  }

  /** Keeps the stored password. */
  record Stored() implements Secret {}
}
