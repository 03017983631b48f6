package org.failoverdashboard.web.page;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.Objects;
import org.failoverdashboard.access.api.People;
import org.failoverdashboard.access.api.Person;
import org.failoverdashboard.access.api.PersonForm;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.Holders;

/** Backing bean of the form that creates or edits a user. */
@Named("personPage")
@RequestScoped
public class AccessPersonPage {
  private static final String LIST = "/access";

  @Inject private People people;
  @Inject private Caller caller;
  @Inject private Form form;
  @Inject private Holders holders;
  private String name = "";
  private boolean configured;
  private String provider = "";

  @PostConstruct
  void begin() {
    name = InventoryPage.asked("subject");
    people.find(name).ifPresent(this::show);
  }

  private void show(Person person) {
    configured = person.configured();
    provider = Objects.requireNonNullElse(person.provider(), "");
    if (!FacesContext.getCurrentInstance().isPostback()) {
      form.getValues().put("grants", String.join(", ", person.grants()));
      form.getValues().put("disabled", person.disabled());
    }
  }

  /** Returns the username, or an empty string for a new user. */
  public String getName() {
    return name;
  }

  /** Returns whether the user is defined in the configuration and is therefore read-only. */
  public boolean isConfigured() {
    return configured;
  }

  /** Returns the user's identity provider, or an empty string for a local user. */
  public String getProvider() {
    return provider;
  }

  public void save() {
    if (!form.names(holders)) {
      return;
    }
    done(() -> {
      if (name.isEmpty()) {
        people.create(read("name", "password", "grants"), caller.actor());
      } else {
        people.change(name, changes(), caller.actor());
      }
    });
  }

  private PersonForm changes() {
    return provider.isEmpty() ? read("password", "grants", "disabled") : read("disabled");
  }

  public void signOut() {
    done(() -> people.signOutEverywhere(name, caller.actor()));
  }

  public void delete() {
    if (!name.equals(form.text("confirm"))) {
      form.say("confirm", "must be " + name + " to confirm the deletion");
      return;
    }
    done(() -> people.delete(name, caller.actor()));
  }

  private void done(Runnable edit) {
    if (form.tried(edit)) {
      InventoryPage.go(LIST);
    }
  }

  private PersonForm read(String... fields) {
    return form.read(PersonForm.class, fields);
  }
}
