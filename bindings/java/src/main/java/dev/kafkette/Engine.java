package dev.kafkette;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;

/** A "kafkette start" process and its control API. It exits when its standard input closes. */
final class Engine {
  /** The engine has its own timeouts, so this one is reached only if it hangs. */
  private static final long PATIENCE_MS = 180_000;

  private static final int MAX_KEPT_ERROR_CHARS = 8192;

  final String token = UUID.randomUUID().toString();
  private final Process process;
  private final Future<?> errorsEnded;
  private final Object ready;
  private volatile String errors = "";
  private volatile String testStart;
  volatile boolean isStopped;

  Engine(Map<String, Object> options, List<String> flags) {
    String executable = System.getenv().getOrDefault("KAFKETTE_EXECUTABLE", "");
    List<String> command =
        new ArrayList<>(executable.isEmpty() ? BundledRuntime.command() : List.of(executable));
    String json = Json.write(options);
    Path config = null;
    try {
      // Only the owner can read a temporary file. The options may contain passwords.
      config = Files.writeString(Files.createTempFile("kafkette-", ".json"), json);
      command.addAll(
          List.of("start", "--json", "--control-port", "0", "--config", config.toString()));
      command.addAll(options.containsKey("port") ? List.of() : List.of("--port", "0"));
      command.addAll(flags);
      ProcessBuilder builder = new ProcessBuilder(command);
      builder
          .environment()
          .keySet()
          .removeIf(name -> name.matches("KAFKA_.*|CLUSTER_ID|NODE_OPTIONS"));
      builder.environment().put("KAFKETTE_CONTROL_TOKEN", token);
      builder.environment().put("KAFKETTE_LANGUAGE", "java");
      process = builder.start();
      errorsEnded = inBackground(() -> forward(process.errorReader(UTF_8)));
      ready = awaitReady();
    } catch (IOException e) {
      throw new KafketteException("ENGINE_START", "Cannot start Kafkette: " + e.getMessage(), e);
    } finally {
      if (config != null) {
        config.toFile().delete();
      }
    }
  }

  /** Returns a field of the line that the engine printed when it was ready. */
  String address(String name) {
    return Json.field(ready, name);
  }

  /** Keeps what has happened so far out of later diagnoses, even without a reset. */
  void endTest() {
    Instant now = Instant.now();
    long micros = now.getEpochSecond() * 1_000_000 + now.getNano() / 1000;
    testStart = BigDecimal.valueOf(micros, 3).toPlainString();
  }

  boolean isRunning() {
    return !isStopped && process.isAlive();
  }

  Object request(String method, String path, Map<String, ?> arguments) {
    return request(method, path, arguments, PATIENCE_MS);
  }

  Object request(String method, String path, Map<String, ?> arguments, long patienceMs) {
    if (isStopped) {
      throw new KafketteException("STOPPED", "The cluster has been stopped");
    } else if (!(method + " " + path).matches("(GET|POST|PUT|DELETE) /[\\w/%?&=.~*+,:@-]*")) {
      String expected = "Expected GET, POST, PUT or DELETE and a URL-encoded path from /, not ";
      throw new KafketteException("CONFIG", expected + method + " " + path);
    }
    boolean hasBody = method.equals("POST") || method.equals("PUT");
    String url = address("controlUrl") + path + (hasBody ? "" : query(path, arguments));
    byte[] body = hasBody ? Json.write(arguments).getBytes(UTF_8) : null;
    long waitMs = arguments.get("timeoutMs") instanceof Number ms ? ms.intValue() : 0;
    Response response;
    try {
      // Socket reads ignore interrupts, on which JUnit's @Timeout relies.
      response = await(inBackground(() -> exchange(method, url, body)), patienceMs + waitMs);
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      if (hasExited(1000)) {
        throw new KafketteException("ENGINE_DIED", "Kafkette " + describeExit(), e);
      }
      String message = "Kafkette did not respond to " + method + " " + path + ": " + e;
      throw new KafketteException("ENGINE_UNREACHABLE", message, e);
    }
    Object value = response.body().isEmpty() ? null : Json.parse(response.body());
    if (response.status() != HttpURLConnection.HTTP_OK) {
      throw new KafketteException(Json.field(value, "code"), Json.field(value, "message"));
    }
    return value;
  }

  void stop() {
    isStopped = true;
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      process.destroy();
    }
    if (!hasExited(10_000)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  /** Prints a warning in the format of the engine's own. */
  static void warn(String message) {
    System.err.println("warning: " + message);
  }

  /** Escapes a path segment or a query argument. */
  static String escape(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  private static String query(String path, Map<String, ?> arguments) {
    StringJoiner query =
        new StringJoiner("&", path.contains("?") ? "&" : "?", "").setEmptyValue("");
    arguments.forEach(
        (name, value) -> {
          if (value != null) {
            query.add(
                escape(name) + "=" + escape(value instanceof String s ? s : Json.write(value)));
          }
        });
    return query.toString();
  }

  private record Response(int status, String body) {}

  /** HttpClient would take several hundred milliseconds to load. */
  private Response exchange(String method, String url, byte[] body) throws IOException {
    var connection = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestMethod(method);
    connection.setRequestProperty("Authorization", "Bearer " + token);
    connection.setRequestProperty("Accept", "application/json");
    if (testStart != null) {
      connection.setRequestProperty("Kafkette-Test-Start", testStart);
    }
    if (body != null) {
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setDoOutput(true);
      // A streamed request is never sent twice.
      connection.setFixedLengthStreamingMode(body.length);
      connection.getOutputStream().write(body);
    }
    int status = connection.getResponseCode();
    try (InputStream input =
        status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
      return new Response(status, new String(input.readAllBytes(), UTF_8));
    }
  }

  private Object awaitReady() {
    BufferedReader output = process.inputReader(UTF_8);
    try {
      String line = await(inBackground(output::readLine), PATIENCE_MS);
      inBackground(() -> forward(output));
      if (line != null && line.startsWith("{")) {
        return Json.parse(line);
      }
      stop();
      throw new KafketteException("ENGINE_START", "Kafkette did not start: it " + describeExit());
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      stop();
      throw new KafketteException("ENGINE_START", "Kafkette did not start: " + e + errors, e);
    }
  }

  /** Inheriting the stream would bypass the test runner's capture of System.err. */
  private Void forward(BufferedReader reader) throws IOException {
    for (String line = reader.readLine(); line != null; line = reader.readLine()) {
      System.err.println(line);
      String all = errors + "\n" + line;
      errors = all.substring(Math.max(0, all.length() - MAX_KEPT_ERROR_CHARS));
    }
    return null;
  }

  private String describeExit() {
    return (process.isAlive() ? "was killed" : "exited with code " + process.exitValue()) + errors;
  }

  /** Also waits for the last of the process's error output. */
  private boolean hasExited(long timeoutMs) {
    try {
      await(errorsEnded, timeoutMs);
      await(process.onExit(), timeoutMs);
      return true;
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      return !process.isAlive();
    }
  }

  private static <T> Future<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread thread = new Thread(task, "kafkette");
    thread.setDaemon(true);
    thread.start();
    return task;
  }

  private static <T> T await(Future<T> future, long timeoutMs)
      throws ExecutionException, TimeoutException, InterruptedException {
    try {
      return future.get(timeoutMs, MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw e;
    }
  }
}
