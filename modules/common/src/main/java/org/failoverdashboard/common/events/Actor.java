package org.failoverdashboard.common.events;

/**
 * The originator of an event: a user, an API key, an instance or a decision rule.
 *
 * @param kind {@code person}, {@code key}, {@code observer} or {@code rule}
 */
public record Actor(String kind, String name) {
  public static Actor user(String name) {
    return new Actor("person", name);
  }

  public static Actor instance(String name) {
    return new Actor("observer", name);
  }

  public static Actor rule(String id) {
    return new Actor("rule", id);
  }
}
