package dev.kafkette;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A request fault, a cut or a disk fault. {@link #with} sets any other argument of its route. */
public final class FaultOptions extends Arguments<FaultOptions> {
  final String route;

  private FaultOptions(String route, Map<String, Object> values) {
    super(values, copy -> new FaultOptions(route, copy));
    this.route = route;
  }

  /** Hits the next request to an API, such as "Produce". Add an error, delay or disconnect. */
  public static FaultOptions request(String api) {
    return new FaultOptions("/faults", Map.of("api", api));
  }

  /** Partitions the network. A side is a broker ID, a client ID, "clients", "brokers" or a list. */
  public static FaultOptions cut(Object one, Object other) {
    return new FaultOptions("/cuts", Map.of("between", List.of(one, other)));
  }

  /** Makes writes fail with ENOSPC. */
  public static FaultOptions diskFull() {
    return new FaultOptions("/disk-faults", Map.of("full", true));
  }

  /** Makes "write", "read" or "sync" fail with EIO. */
  public static FaultOptions diskFails(String operation) {
    return new FaultOptions("/disk-faults", Map.of("fails", operation));
  }

  /** Any fault route of the control API, such as "/registry/faults", with its arguments. */
  public static FaultOptions of(String route, Map<String, ?> arguments) {
    return new FaultOptions(route, new LinkedHashMap<>(arguments));
  }

  public FaultOptions broker(int id) {
    return with("broker", id);
  }

  public FaultOptions topic(String name) {
    return with("topic", name);
  }

  /** Requires an API whose requests name a group, such as "OffsetCommit". */
  public FaultOptions group(String id) {
    return with("group", id);
  }

  public FaultOptions transactionalId(String id) {
    return with("transactionalId", id);
  }

  public FaultOptions times(int count) {
    return with("times", count);
  }

  /** Responds with a Kafka error, such as "NOT_ENOUGH_REPLICAS". */
  public FaultOptions error(String name) {
    return with("error", name);
  }

  public FaultOptions delay(Duration delay) {
    return with("delayMs", delay.toMillis());
  }

  /** Limits a cut to the connections that have been idle for this long. */
  public FaultOptions idle(Duration time) {
    return with("idleMs", time.toMillis());
  }

  /** Closes the connection instead of responding. */
  public FaultOptions disconnect() {
    return with("disconnect", true);
  }

  /** Processes the request first, so that only its response is affected. */
  public FaultOptions applied() {
    return with("applied", true);
  }

  /** Allows the fault to end without having fired. */
  public FaultOptions optional() {
    return with("optional", true);
  }
}
