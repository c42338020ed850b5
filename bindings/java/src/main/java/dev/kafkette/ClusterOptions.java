package dev.kafkette;

import java.nio.file.Path;
import java.util.Map;

/** The options of a cluster. {@link #with} sets any other option of {@code startCluster}. */
public final class ClusterOptions extends Arguments<ClusterOptions> {
  /** One broker, with its data in memory. */
  public ClusterOptions() {
    this(Map.of());
  }

  ClusterOptions(Map<String, Object> values) {
    super(values, ClusterOptions::new);
  }

  public ClusterOptions brokers(int count) {
    return with("brokers", count);
  }

  public ClusterOptions firstBrokerId(int id) {
    return with("firstBrokerId", id);
  }

  /** Adds a topic that every reset restores. */
  public ClusterOptions topic(String name, TopicOptions options) {
    return withEntry("topics", name, options.values);
  }

  /** Sets a broker config. */
  public ClusterOptions property(String name, Object value) {
    return withEntry("properties", name, value);
  }

  /** Starts a schema registry. */
  public ClusterOptions registry() {
    return with("registry", true);
  }

  public ClusterOptions connect(int workers) {
    return withEntry("connect", "workers", workers);
  }

  /** Runs the brokers as a Kafka release, such as "3.9". */
  public ClusterOptions protocol(String release) {
    return with("protocol", release);
  }

  /** Sets a provider's restrictions: "replicationFactors", "topicConfigs" and "codecs". */
  public ClusterOptions policy(Map<String, ?> restrictions) {
    return with("policy", Map.copyOf(restrictions));
  }

  /** Enables {@link Kafkette#advanceClock}. */
  public ClusterOptions virtualClock() {
    return with("clock", "virtual");
  }

  /** Serves the dashboard at {@link Kafkette#dashboardUrl}. */
  public ClusterOptions dashboard() {
    return with("dashboard", true);
  }

  /** Keeps an HTML trace of each failed test, in the default directory. */
  public ClusterOptions trace() {
    return with("trace", true);
  }

  /** Keeps the traces in this directory. A relative path starts at the working directory. */
  public ClusterOptions trace(Path directory) {
    return with("trace", directory.toString());
  }

  /** Requires TLS, with generated certificates. */
  public ClusterOptions tls() {
    return withEntry("security", "tls", true);
  }

  /** Requires SASL, and adds a user. */
  public ClusterOptions user(String name, String password) {
    Object users =
        values.get("security") instanceof Map<?, ?> security ? security.get("users") : null;
    return withEntry(
        "security", "users", put(users == null ? Map.of() : (Map<?, ?>) users, name, password));
  }
}
