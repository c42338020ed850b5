package dev.kafkette;

import java.io.File;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A Kafka cluster in a child process, which ends with the JVM at the latest. All methods are
 * thread-safe and throw {@link KafketteException}. Tests usually get one from {@link KafketteTest}.
 */
public final class Kafkette implements AutoCloseable {
  private static final long DIAGNOSIS_TIMEOUT_MS = 15_000;

  final Engine engine;
  final boolean hasFixedPort;
  private final boolean hasDashboardToken;

  /** Null unless this handle belongs to one test. */
  private final RunningTest owner;

  private Kafkette(Map<String, Object> options, List<String> flags) {
    engine = new Engine(options, flags);
    hasDashboardToken =
        options.get("dashboard") instanceof Map<?, ?> dashboard && dashboard.containsKey("token");
    hasFixedPort = Json.write(options).contains("\"port\":");
    owner = null;
  }

  Kafkette(Kafkette original, RunningTest owner) {
    engine = original.engine;
    hasDashboardToken = original.hasDashboardToken;
    hasFixedPort = original.hasFixedPort;
    this.owner = owner;
  }

  /** Starts a cluster, and returns when it is ready. */
  public static Kafkette start(ClusterOptions options) {
    return start(options, List.of());
  }

  static Kafkette start(ClusterOptions options, List<String> flags) {
    Map<String, Object> values = new LinkedHashMap<>(ListenerSettings.translate(options).values);
    if (!values.containsKey("dataDir") && !"process".equals(values.get("isolation"))) {
      values.putIfAbsent("storage", "memory");
    }
    if (values.get("trace") instanceof String directory && !directory.isEmpty()) {
      values.put("trace", new File(directory).getAbsolutePath());
    }
    return new Kafkette(values, flags);
  }

  public String bootstrapServers() {
    checkNotRevoked();
    return engine.address("bootstrapServers");
  }

  public String schemaRegistryUrl() {
    return url("schemaRegistryUrl", "registry");
  }

  public String connectUrl() {
    return url("connectUrl", "connect");
  }

  /** Returns KAFKA_BOOTSTRAP_SERVERS and the other variables that point a program here. */
  public Map<String, String> env() {
    return Json.field(request("GET", "/", Map.of()), "env");
  }

  /** A link that logs a browser in to the dashboard, unless that has a token of its own. */
  public String dashboardUrl() {
    String url = url("dashboardUrl", "dashboard");
    return hasDashboardToken ? url : url.replaceFirst("/?$", "/login#token=" + engine.token);
  }

  /** Returns a new map with the settings of a Java client, including any credentials. */
  public Map<String, Object> clientConfig() {
    return javaConfig(Map.of());
  }

  /** Like {@link #clientConfig}, with the settings that let a classic consumer recover quickly. */
  public Map<String, Object> consumerConfig() {
    return javaConfig(Map.of("consumer", true));
  }

  private Map<String, Object> javaConfig(Map<String, ?> options) {
    Map<String, Object> config = Json.cast(request("GET", "/clients/java", options));
    // Java clients that share an ID fail to register their metrics.
    config.remove("client.id");
    return config;
  }

  /** Creates a topic with a unique name, and returns the name. */
  public String topic(TopicOptions options) {
    return Json.field(request("POST", "/topics", options.values), "name");
  }

  /** Creates a topic, and returns its name. */
  public String topic(String name, TopicOptions options) {
    return Json.field(request("PUT", "/topics/" + Engine.escape(name), options.values), "name");
  }

  /** Produces records without keys, with acks=all. */
  public void produce(String topic, String... values) {
    produce(topic, Arrays.stream(values).map(value -> KafkaRecord.of(null, value)).toList());
  }

  public void produce(String topic, List<KafkaRecord> records) {
    produce(topic, records, "murmur2_random");
  }

  /** The partitioner "consistent_random" hashes keys as librdkafka does. */
  public void produce(String topic, List<KafkaRecord> records, String partitioner) {
    var rows = records.stream().map(record -> new LinkedHashMap<>(record.values)).toList();
    rows.forEach(row -> row.keySet().removeAll(List.of("topic", "offset")));
    var arguments = Map.of("records", rows, "partitioner", partitioner);
    request("POST", "/topics/" + Engine.escape(topic) + "/records", arguments);
  }

  /** Returns the committed records of a topic, ordered by partition and offset. */
  public List<KafkaRecord> read(String topic) {
    return read(topic, new ReadOptions());
  }

  /** Waits for this many records, and returns them. */
  public List<KafkaRecord> read(String topic, int count) {
    return read(topic, new ReadOptions().count(count));
  }

  /** Returns the selected records. */
  public List<KafkaRecord> read(String topic, ReadOptions options) {
    String path = "/topics/" + Engine.escape(topic) + "/records";
    List<Map<String, Object>> rows = Json.cast(request("GET", path, options.values));
    return rows.stream().map(KafkaRecord::new).toList();
  }

  public Broker broker(int id) {
    return new Broker(this, id);
  }

  /** Waits up to 10 s for a condition. */
  public Waits until() {
    return until(Duration.ofSeconds(10));
  }

  public Waits until(Duration timeout) {
    return new Waits(this, timeout);
  }

  public Checks check() {
    return new Checks(this);
  }

  /** Covers all traffic since the start. Requires an older {@link ClusterOptions#protocol}. */
  public UpgradeReport upgradeCheck() {
    return UpgradeReport.of(request("GET", "/upgrade-check", Map.of()));
  }

  /** Injects a fault. If it never fires, closing it or the cluster, or ending the test, throws. */
  public Fault fault(FaultOptions options) {
    Long id = Json.field(request("POST", options.route, options.values), "id");
    return new Fault(this, options.route + "/" + id);
  }

  /** Requires {@link ClusterOptions#virtualClock}. */
  public void advanceClock(Duration duration) {
    request("POST", "/clock/advance", Map.of("duration", duration.toMillis() + "ms"));
  }

  /**
   * Describes what the cluster has seen since the last test or reset. A failed test that uses
   * {@link KafketteExtension} gets its diagnosis without this call.
   */
  public Diagnosis diagnose() {
    return diagnose(Map.of());
  }

  private Diagnosis diagnose(Map<String, ?> arguments) {
    Object result = engine.request("POST", "/diagnosis", arguments, DIAGNOSIS_TIMEOUT_MS);
    return new Diagnosis(
        Json.field(result, "cause"), Json.field(result, "text"), Json.field(result, "tracePath"));
  }

  /** Returns the reason if there is no diagnosis, so that it cannot hide a test's failure. */
  String diagnosisText(Map<String, ?> arguments) {
    // A timeout may have left the thread interrupted.
    boolean wasInterrupted = Thread.interrupted();
    try {
      return diagnose(arguments).text();
    } catch (RuntimeException e) {
      return "Kafkette could not diagnose this failure: " + e.getMessage();
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Returns the cluster to its initial state. Throws if a fault never fired. */
  public void reset() {
    try {
      endFaults();
    } finally {
      request("POST", "/reset", Map.of());
    }
  }

  /** Calls any route of the control API. The response is a Map, a List, a scalar or null. */
  public Object request(String method, String path, Map<String, ?> arguments) {
    checkNotRevoked();
    Object response = engine.request(method, path, arguments);
    // A wait that outlives its test must not return the records of a later one.
    checkNotRevoked();
    return response;
  }

  /** Stops the cluster. Throws if a fault never fired. Safe to call twice. */
  @Override
  public void close() {
    checkNotRevoked();
    try {
      if (!engine.isStopped) {
        endFaults();
      }
    } finally {
      engine.stop();
    }
  }

  void endFaults() {
    request("POST", "/endFaults", Map.of());
  }

  private void checkNotRevoked() {
    RunningTest.check(owner);
    RunningTest.check(RunningTest.OF_THREAD.get());
  }

  private String url(String field, String option) {
    if (engine.address(field) == null) {
      throw new KafketteException("CONFIG", "Start the cluster with the option " + option);
    }
    return engine.address(field);
  }
}
