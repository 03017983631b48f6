package org.failoverdashboard.regions.domain;

/** The source of a node's password. No variant reveals the password in {@code toString}. */
public sealed interface PasswordSource {
  /** A variable of the environment or a file: {@code env:NAME}, {@code file:PATH}. */
  record Reference(String text) implements PasswordSource {}

  /** A submitted password that has not been encrypted yet. */
  record Plain(String password) implements PasswordSource {
    @Override
    public String toString() {
      return "Plain[***]";
    }
  }

  /** Keeps the stored password. */
  record Stored() implements PasswordSource {}
}
