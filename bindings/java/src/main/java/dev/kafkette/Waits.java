package dev.kafkette;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Waits for conditions. After the timeout, the exception describes the cluster's state. */
public record Waits(Kafkette cluster, Duration timeout) {
  /** Waits until a running broker leads the partition, and returns its ID. */
  public int leader(String topic, int partition) {
    return ((Number) post("leader", Map.of("topic", topic, "partition", partition))).intValue();
  }

  public void isr(String topic, int partition, int size) {
    post("isr", Map.of("topic", topic, "partition", partition, "size", size));
  }

  /** Waits until the controller quorum has a leader, and returns its ID. */
  public int quorumLeader() {
    return ((Number) post("quorumLeader", Map.of())).intValue();
  }

  /** Waits until the group has members and is not rebalancing. */
  public void groupStable(String group) {
    post("groupStable", Map.of("group", group));
  }

  /** Waits until every partition of the group's topics is assigned. */
  public void assigned(String group) {
    post("assigned", Map.of("group", group));
  }

  /** Waits until the group has fetched all its partitions, so that it misses no later record. */
  public void consuming(String group) {
    post("consuming", Map.of("group", group));
  }

  /** Like {@link #consuming(String)}, for a group with exactly this many members. */
  public void consuming(String group, int members) {
    post("consuming", Map.of("group", group, "members", members));
  }

  /** Waits until the group has committed all but this many records. */
  public void lag(String group, long atMost) {
    post("lag", Map.of("group", group, "atMost", atMost));
  }

  /** Waits until the group has committed at least this offset. */
  public void offsetCommitted(String group, String topic, int partition, long offset) {
    var committed = Map.of("topic", topic, "partition", partition, "offset", offset);
    post("offsetsCommitted", Map.of("group", group, "offsets", List.of(committed)));
  }

  public void connectorRunning(String connector) {
    post("connectorRunning", Map.of("connector", connector));
  }

  /** Waits until a broker has throttled the client for exceeding a quota. */
  public void throttled(String clientId) {
    post("throttled", Map.of("clientId", clientId));
  }

  /** Waits until leaders, ISRs and groups are stable. */
  public void quiet() {
    post("quiet", Map.of());
  }

  private Object post(String condition, Map<String, ?> arguments) {
    var all = Arguments.put(arguments, "timeoutMs", timeout.toMillis());
    return cluster.request("POST", "/until/" + condition, all);
  }
}
