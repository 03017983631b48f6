package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import jakarta.servlet.annotation.WebServlet;
import jakarta.websocket.Endpoint;
import jakarta.websocket.server.ServerEndpoint;
import jakarta.ws.rs.Path;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.web.access.AccessRule.EntryPointType;
import org.failoverdashboard.web.live.LiveEndpoint;
import org.failoverdashboard.web.live.LiveEndpointConfig;
import org.junit.jupiter.api.Test;

/** Every entry point has a row in the permission table, and every row has an entry point. */
final class PermissionTableTest {
  /** Matches the method expressions that a form calls. */
  private static final Pattern ACTION =
      Pattern.compile("(?i)(?:action|listener|method)\\s*=\\s*[\"'][#$]\\{([^}]*)}[\"']");

  /** Tags that would call a method other than a button's action. */
  private static final Pattern UNGUARDED =
      Pattern.compile(
          "<(?:f|p):(?:ajax|event|viewAction|actionListener|valueChangeListener|poll)\\b");

  /** The public paths; web.xml opens no others. */
  private static final List<String> OPEN =
      List.of(
          "/lb/",
          "/.well-known/jwks.json",
          "/oidc/sign-in",
          "/oidc/callback",
          "/oidc/back-channel-logout");

  /** The error page. Only the container dispatches to it; a direct request is denied. */
  private static final String AFTER_ERRORS = "/failed";

  private static final String SIGN_IN = "signInPage.enter";

  private static final List<JavaClass> CLASSES =
      List.copyOf(
          new ClassFileImporter()
              .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
              .importPackages("org.failoverdashboard"));

  @Test
  void everyRestOperationHasARow() {
    Set<String> resources =
        classes(type -> type.isAnnotatedWith(Path.class)).stream()
            .flatMap(type -> Stream.of(type.getDeclaredMethods()).flatMap(m -> names(type, m)))
            .collect(Collectors.toCollection(TreeSet::new));

    assertThat(names(EntryPointType.REST)).hasSizeGreaterThan(40).isEqualTo(resources);
  }

  private static Stream<String> names(Class<?> type, Method method) {
    String template = RestAuthorizationFilter.template(type, method).replaceAll("\\{[^}]*}", "{}");
    return RestAuthorizationFilter.methods(method).map(verb -> verb + " " + template);
  }

  @Test
  void everyFormsActionHasARow() throws IOException {
    Set<String> actions = new TreeSet<>();
    for (String page : pages()) {
      ACTION
          .matcher(page)
          .results()
          .map((MatchResult found) -> found.group(1))
          .filter(expression -> !expression.startsWith("request."))
          .forEach(actions::add);
    }
    actions.remove(SIGN_IN);

    assertThat(names(EntryPointType.ACTION)).isEqualTo(actions);
  }

  /** Only button actions are authorized, so pages must not call methods in any other way. */
  @Test
  void onlyButtonsCallMethods() throws IOException {
    assertThat(pages()).hasSizeGreaterThan(20).noneMatch(page -> UNGUARDED.matcher(page).find());
  }

  private static List<String> pages() throws IOException {
    List<String> pages = new ArrayList<>();
    try (Stream<java.nio.file.Path> files = Files.walk(java.nio.file.Path.of("src/main/webapp"))) {
      for (java.nio.file.Path file : files.filter(f -> f.toString().endsWith(".xhtml")).toList()) {
        pages.add(Files.readString(file));
      }
    }
    return pages;
  }

  @Test
  void everyServletHasARow() {
    List<String> patterns =
        classes(type -> type.isAnnotatedWith(WebServlet.class)).stream()
            .flatMap(type -> patterns(type.getAnnotation(WebServlet.class)))
            .filter(pattern -> OPEN.stream().noneMatch(pattern::startsWith))
            .filter(pattern -> !pattern.equals(AFTER_ERRORS))
            .toList();

    assertThat(patterns)
        .hasSizeGreaterThan(5)
        .allMatch(pattern -> PermissionTable.page(pattern.replace("/*", "")).isPresent());
  }

  /** A new endpoint must be added here. */
  @Test
  void theOneWebSocketHasARow() {
    assertThat(classes(type -> type.isAssignableTo(Endpoint.class)))
        .containsExactly(LiveEndpoint.class);
    assertThat(classes(type -> type.isAnnotatedWith(ServerEndpoint.class))).isEmpty();
    assertThat(PermissionTable.webSocket(LiveEndpointConfig.PATH)).isPresent();
  }

  private static Stream<String> patterns(WebServlet servlet) {
    return Stream.concat(Stream.of(servlet.value()), Stream.of(servlet.urlPatterns()));
  }

  @Test
  void unlistedEntryPointsHaveNoRule() {
    assertThat(PermissionTable.page(AFTER_ERRORS)).isEmpty();
    assertThat(PermissionTable.page("/inventory-node.xhtml")).isEmpty();
    assertThat(PermissionTable.page("/clusters/orders/more")).isEmpty();
    assertThat(PermissionTable.page("/clusters/")).isEmpty();
    assertThat(PermissionTable.rest("POST", "/status")).isEmpty();
    assertThat(PermissionTable.rest("GET", "/clusters/{name}/everything")).isEmpty();
    assertThat(PermissionTable.action("nodePage.begin")).isEmpty();
    assertThat(PermissionTable.action("")).isEmpty();
    assertThat(PermissionTable.webSocket("/ws/v1/other")).isEmpty();
  }

  @Test
  void findsTheClusterNameInAPagePath() {
    assertThat(cluster("/clusters/orders")).isEqualTo("orders");
    assertThat(cluster("/inventory/clusters/orders/nodes/new")).isEqualTo("orders");
    assertThat(cluster("/inventory/clusters/new")).isEqualTo("");
    assertThat(cluster("/regions/orders")).isEqualTo("");
  }

  private static String cluster(String path) {
    return PermissionTable.page(path).flatMap(row -> PermissionTable.cluster(row, path)).orElse("");
  }

  private static Set<String> names(EntryPointType entryPointType) {
    return PermissionTable.all().stream()
        .filter(row -> row.way() == entryPointType)
        .map(AccessRule::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static List<Class<?>> classes(Predicate<JavaClass> wanted) {
    return CLASSES.stream().filter(wanted).<Class<?>>map(JavaClass::reflect).toList();
  }
}
