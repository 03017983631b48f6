package org.failoverdashboard.web.releases;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The stored data and public names of an earlier release, which must keep working. Oldest first.
 */
public enum ReleaseFixture {
  FIRST("87f18fa"),
  SECOND("e3d2d028"),
  THIRD("903823a6"),
  FOURTH("87502c18"),
  FIFTH("103d512a"),
  SIXTH("f43395ed8");

  private final String commit;

  ReleaseFixture(String commit) {
    this.commit = commit;
  }

  public Path file(String name) {
    return Path.of("../db-migrations/src/test/releases", commit, name);
  }

  JsonNode json(String name) throws IOException {
    return new JsonMapper().readTree(file(name).toFile());
  }

  /** Returns the OpenAPI document without the paths that release 0.3.0 marks as deprecated. */
  JsonNode promisedApi() throws IOException {
    JsonNode document = json("openapi.json");
    SIXTH.json("openapi.json").path("paths").properties().stream()
        .filter(path -> path.getValue().valueStream().anyMatch(it -> it.has("deprecated")))
        .forEach(path -> document.withObjectProperty("paths").remove(path.getKey()));
    return document;
  }
}
