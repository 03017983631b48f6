package org.failoverdashboard.failover.internal.servers;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction.Request;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction.Result;
import org.failoverdashboard.failover.internal.commands.CommandInput;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.failover.internal.hosts.HostScript;
import org.failoverdashboard.failover.internal.hosts.StreamingLoginCheck;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Rejoins a node through the host script, or else through the configured command. Its template is
 * split at whitespace and run without a shell; docs/reference/manual-setup.md lists its
 * placeholders.
 *
 * <p>Invariant: the command ends when its process exits, even if a child such as the server keeps
 * its output open.
 */
public final class RejoinCommand {
  private static final String STANDBY_NAME_PLACEHOLDER = "{application_name}";

  /** Ends a template that passes further arguments and its standard input on to rejoin.sh. */
  private static final String OPTIONS_PLACEHOLDER = "{script_options}";

  /** Matches a value that is safe for a shell, because ssh passes arguments to one. */
  private static final Pattern SAFE_NAME_PATTERN = Pattern.compile("\\w[\\w./:@%+=,-]*");

  /** Matches a template that ends with the arguments of rejoin.sh. */
  private static final Pattern SCRIPT_CALL_PATTERN =
      Pattern.compile("\\{primary_host} \\{primary_port}( \\{application_name})?$");

  /** A value of {@code --require}. A rejoin.sh that does not know it only prints its usage. */
  enum Requirement {
    NONE,
    SAVE_DIVERGED,
    STOP_FIRST,
    BASE_BACKUP,
    KEEP_DATA,
    CLEAN_STOP,
    PREPARED_STOP
  }

  private static final String USAGE = "NODE PRIMARY_HOST PRIMARY_PORT";

  /** Stores the lost-transactions report that a rejoin printed. */
  @FunctionalInterface
  public interface ReportStore {
    void save(Request request, String lines) throws SQLException;
  }

  private static final List<String> HOST_SCRIPT_ARGUMENTS =
      List.of("rejoin", "{node}", "{primary_host}", "{primary_port}", STANDBY_NAME_PLACEHOLDER);

  private final List<String> commandTemplate;
  private final boolean passesOptions;
  private final HostScript hostScript;
  private final ReportStore reports;
  private final Duration limit;
  private final Time time;

  /** Shared, because the switchover and the rejoin each have their own action. */
  private final Set<NodeId> stoppingNodes = ConcurrentHashMap.newKeySet();

  private volatile BiConsumer<ClusterId, String> outputListener = (_, _) -> {};

  /**
   * @param template blank if no command is configured
   * @param limit the timeout of the command
   */
  public RejoinCommand(
      String template, HostScript hostScript, Duration limit, ReportStore reports, Time time) {
    this.hostScript = hostScript;
    this.reports = reports;
    List<String> words =
        template.isBlank() ? List.of() : Arrays.stream(template.strip().split("\\s+")).toList();
    this.passesOptions = !words.isEmpty() && words.getLast().equals(OPTIONS_PLACEHOLDER);
    this.commandTemplate = passesOptions ? words.subList(0, words.size() - 1) : words;
    this.limit = limit;
    this.time = time;
  }

  /** Sets the listener for the final messages of every rejoin and rebuild. */
  public void onOutput(BiConsumer<ClusterId, String> listener) {
    outputListener = listener;
  }

  /** Runs it each time in a thread of its own. */
  public RejoinAction in(ThreadFactory threads) {
    return new BackgroundAction(threads);
  }

  private final class BackgroundAction implements RejoinAction {
    private final ThreadFactory threads;

    BackgroundAction(ThreadFactory threads) {
      this.threads = threads;
    }

    @Override
    public void begin(Request request, Consumer<Result> onFinished) {
      start(request, () -> run(request), onFinished);
    }

    @Override
    public boolean isAvailable(Node node) {
      return RejoinCommand.this.isAvailable(node);
    }

    /** A user's script that merely takes the same arguments may ignore the requirement. */
    @Override
    public boolean savesDivergedWal(Node node) {
      return hasHostAccess(node) || passesOptions;
    }

    @Override
    public boolean canStop(Node node) {
      return runsScript(node);
    }

    @Override
    public void stopForSwitchover(Request request, Consumer<Result> onFinished) {
      startStop(request, () -> run(request, Requirement.CLEAN_STOP, () -> true), onFinished);
    }

    @Override
    public Optional<PreparedStop> prepareStop(Request request, Consumer<Result> onFinished) {
      if (!hasHostAccess(request.node()) && !passesOptions) {
        return Optional.empty();
      }
      PreparedStopSession session = new PreparedStopSession();
      startStop(
          request,
          () ->
              run(
                  request,
                  Requirement.PREPARED_STOP,
                  session::shouldContinue,
                  session,
                  session::onOutput),
          onFinished);
      return Optional.of(session);
    }

    private void startStop(Request request, Invocation invocation, Consumer<Result> onFinished) {
      stoppingNodes.add(request.node().id());
      start(
          request,
          invocation,
          result -> {
            stoppingNodes.remove(request.node().id());
            onFinished.accept(result);
          });
    }

    @Override
    public Optional<String> streamingLoginError(Node standby, Node source)
        throws InterruptedException {
      return StreamingLoginCheck.run(hostScript, standby, source);
    }

    @Override
    public boolean isStopping(NodeId node) {
      return stoppingNodes.contains(node);
    }

    private void start(Request request, Invocation invocation, Consumer<Result> onFinished) {
      Thread thread = threads.newThread(() -> onFinished.accept(runUntilInterrupted(invocation)));
      thread.setName("rejoin-" + request.node().name());
      thread.start();
    }
  }

  @FunctionalInterface
  private interface Invocation {
    Result run() throws InterruptedException;
  }

  private static Result runUntilInterrupted(Invocation invocation) {
    try {
      return invocation.run();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return new Result(false, "stopped because this instance is shutting down");
    }
  }

  /** Whether the template passes the standby's application name. */
  public static boolean usesApplicationName(String template) {
    return template.contains(STANDBY_NAME_PLACEHOLDER);
  }

  List<String> arguments(Request request, Requirement requirement) {
    Node node = request.node();
    Node primary = request.primary();
    String applicationName = request.applicationName();
    boolean nameIsSafe = SAFE_NAME_PATTERN.matcher(applicationName).matches();
    Map<String, String> placeholderValues =
        Map.of(
            STANDBY_NAME_PLACEHOLDER,
            nameIsSafe ? applicationName : node.name(),
            "{mode}",
            requirement == Requirement.BASE_BACKUP ? "rebuild" : "rejoin",
            "{cluster}",
            request.cluster().name(),
            "{node}",
            node.name(),
            "{node_host}",
            node.address().host(),
            "{node_port}",
            Integer.toString(node.address().port()),
            "{primary}",
            primary.name(),
            "{primary_host}",
            primary.replicationAddress().host(),
            "{primary_port}",
            Integer.toString(primary.replicationAddress().port()));
    return Stream.concat(
            (hasHostAccess(node) ? HOST_SCRIPT_ARGUMENTS : commandTemplate)
                .stream().map(argument -> fillPlaceholders(argument, placeholderValues)),
            requirementOptions(request.node(), requirement).stream())
        .toList();
  }

  /** Other commands keep their arguments, because additional ones could break them. */
  private List<String> requirementOptions(Node node, Requirement requirement) {
    return runsScript(node) && requirement != Requirement.NONE
        ? List.of("--require", requirement.name().toLowerCase(Locale.ROOT).replace('_', '-'))
        : List.of();
  }

  public boolean isAvailable(Node node) {
    return !commandTemplate.isEmpty() || hasHostAccess(node);
  }

  /** Whether the node's command takes the arguments of rejoin.sh. */
  public boolean runsScript(Node node) {
    return hasHostAccess(node) || callsScript();
  }

  private boolean hasHostAccess(Node node) {
    return hostScript.access(node).isPresent();
  }

  /** Whether the configured command takes the arguments of rejoin.sh. */
  public boolean callsScript() {
    return passesOptions || SCRIPT_CALL_PATTERN.matcher(String.join(" ", commandTemplate)).find();
  }

  private static String fillPlaceholders(String argument, Map<String, String> placeholderValues) {
    String filledArgument = argument;
    for (Map.Entry<String, String> placeholder : placeholderValues.entrySet()) {
      filledArgument = filledArgument.replace(placeholder.getKey(), placeholder.getValue());
    }
    return filledArgument;
  }

  public Duration limit() {
    return limit;
  }

  /**
   * Replaces the node's data with a base backup.
   *
   * @param keepData whether the previous data stays until a user deletes it
   * @param shouldContinue polled during the command; false stops it
   */
  public Result rebuild(Request request, boolean keepData, BooleanSupplier shouldContinue)
      throws InterruptedException {
    return run(request, keepData ? Requirement.KEEP_DATA : Requirement.BASE_BACKUP, shouldContinue);
  }

  /** Like {@link #rebuild}, but saves the diverged WAL and copies only if it cannot rewind. */
  public Result rewind(Request request, BooleanSupplier shouldContinue)
      throws InterruptedException {
    return run(request, Requirement.SAVE_DIVERGED, shouldContinue);
  }

  Result run(Request request) throws InterruptedException {
    if (request.unfenced()) {
      Result result = run(request, Requirement.STOP_FIRST, () -> true);
      if (!result.outdated()) {
        return result;
      }
    }
    return run(
        request, request.mustSave() ? Requirement.SAVE_DIVERGED : Requirement.NONE, () -> true);
  }

  private Result run(Request request, Requirement requirement, BooleanSupplier shouldContinue)
      throws InterruptedException {
    return run(request, requirement, shouldContinue, CommandInput.NONE, _ -> {});
  }

  private Result run(
      Request request,
      Requirement requirement,
      BooleanSupplier shouldContinue,
      CommandInput input,
      Consumer<byte[]> onOutput)
      throws InterruptedException {
    RejoinOutput rejoinOutput = new RejoinOutput(lines -> reports.save(request, lines));
    List<String> arguments = arguments(request, requirement);
    CommandRunner.Result result =
        commandTemplate.isEmpty() || hasHostAccess(request.node())
            ? hostScript.run(
                request.node(),
                arguments,
                limit,
                shouldContinue,
                input,
                onOutput.andThen(rejoinOutput::append))
            : CommandRunner.stream(
                arguments,
                limit,
                shouldContinue,
                input,
                onOutput.andThen(rejoinOutput::append),
                time);
    String output = rejoinOutput.finish();
    outputListener.accept(request.cluster().id(), output);
    if (result.exitCode() == null) {
      return new Result(false, "it " + result.outcome());
    }
    return new Result(
        result.succeeded(),
        output,
        !result.succeeded()
            && !requirementOptions(request.node(), requirement).isEmpty()
            && output.contains(USAGE));
  }
}
