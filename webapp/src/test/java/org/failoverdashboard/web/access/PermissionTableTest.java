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
  private static final Pattern ACTION_PATTERN =
      Pattern.compile("(?i)(?:action|listener|method)\\s*=\\s*[\"'][#$]\\{([^}]*)}[\"']");

  /** Tags that would call a method other than a button's action. */
  private static final Pattern UNGUARDED_PATTERN =
      Pattern.compile(
          "<(?:f|p):(?:ajax|event|viewAction|actionListener|valueChangeListener|poll)\\b");

  /** The public paths; web.xml opens no others. */
  private static final List<String> PUBLIC_PATHS =
      List.of(
          "/lb/",
          "/.well-known/jwks.json",
          "/oidc/sign-in",
          "/oidc/callback",
          "/oidc/back-channel-logout");

  /** The error page. Only the container dispatches to it; a direct request is denied. */
  private static final String ERROR_PATH = "/failed";

  private static final String SIGN_IN_ACTION = "signInPage.enter";

  private static final List<JavaClass> CLASSES =
      List.copyOf(
          new ClassFileImporter()
              .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
              .importPackages("org.failoverdashboard"));

  @Test
  void everyRestOperationHasAccessRule() {
    Set<String> resources =
        classes(type -> type.isAnnotatedWith(Path.class)).stream()
            .flatMap(type ->
                Stream.of(type.getDeclaredMethods())
                    .flatMap(method -> entryPointNames(type, method)))
            .collect(Collectors.toCollection(TreeSet::new));

    assertThat(entryPointNames(EntryPointType.REST)).hasSizeGreaterThan(40).isEqualTo(resources);
  }

  private static Stream<String> entryPointNames(Class<?> type, Method method) {
    String template =
        RestAuthorizationFilter.pathTemplate(type, method).replaceAll("\\{[^}]*}", "{}");
    return RestAuthorizationFilter.httpMethods(method).map(verb -> verb + " " + template);
  }

  @Test
  void everyFormActionHasAccessRule() throws IOException {
    Set<String> actions = new TreeSet<>();
    for (String page : pages()) {
      ACTION_PATTERN
          .matcher(page)
          .results()
          .map((MatchResult match) -> match.group(1))
          .filter(expression -> !expression.startsWith("request."))
          .forEach(actions::add);
    }
    actions.remove(SIGN_IN_ACTION);

    assertThat(entryPointNames(EntryPointType.ACTION)).isEqualTo(actions);
  }

  /** Only button actions are authorized, so pages must not call methods in any other way. */
  @Test
  void pagesInvokeActionMethodsOnlyFromButtons() throws IOException {
    assertThat(pages())
        .hasSizeGreaterThan(20)
        .noneMatch(page -> UNGUARDED_PATTERN.matcher(page).find());
  }

  private static List<String> pages() throws IOException {
    List<String> pages = new ArrayList<>();
    try (Stream<java.nio.file.Path> files = Files.walk(java.nio.file.Path.of("src/main/webapp"))) {
      for (java.nio.file.Path file :
          files.filter(path -> path.toString().endsWith(".xhtml")).toList()) {
        pages.add(Files.readString(file));
      }
    }
    return pages;
  }

  @Test
  void everyServletHasAccessRule() {
    List<String> patterns =
        classes(type -> type.isAnnotatedWith(WebServlet.class)).stream()
            .flatMap(type -> patterns(type.getAnnotation(WebServlet.class)))
            .filter(pattern -> PUBLIC_PATHS.stream().noneMatch(pattern::startsWith))
            .filter(pattern -> !pattern.equals(ERROR_PATH))
            .toList();

    assertThat(patterns)
        .hasSizeGreaterThan(5)
        .allMatch(pattern -> PermissionTable.page(pattern.replace("/*", "")).isPresent());
  }

  /** A new endpoint must be added here. */
  @Test
  void liveWebSocketHasAccessRule() {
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
    assertThat(PermissionTable.page(ERROR_PATH)).isEmpty();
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
    assertThat(clusterInPath("/clusters/orders")).isEqualTo("orders");
    assertThat(clusterInPath("/inventory/clusters/orders/new-node")).isEqualTo("orders");
    assertThat(clusterInPath("/inventory/new-cluster")).isEqualTo("");
    assertThat(clusterInPath("/regions/orders")).isEqualTo("");
  }

  private static String clusterInPath(String path) {
    return PermissionTable.page(path)
        .flatMap(row -> PermissionTable.clusterName(row, path))
        .orElse("");
  }

  private static Set<String> entryPointNames(EntryPointType entryPointType) {
    return PermissionTable.all().stream()
        .filter(row -> row.way() == entryPointType)
        .map(AccessRule::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static List<Class<?>> classes(Predicate<JavaClass> filter) {
    return CLASSES.stream().filter(filter).<Class<?>>map(JavaClass::reflect).toList();
  }
}
