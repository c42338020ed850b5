package dev.kafkette;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/**
 * Compares what clients sent with what the cluster stores. A check throws with the code {@code
 * CHECK_FAILED} for a violation, and with {@code CHECK_INCONCLUSIVE} if it cannot decide.
 */
public record Checks(Kafkette cluster) {
  /** The part that identifies a record. */
  public enum By {
    KEY,
    VALUE
  }

  /** Checks that every record acknowledged with acks=all is at its acknowledged offset. */
  public void noAckedLoss(String topic) {
    post("noAckedLoss", Map.of("topic", topic));
  }

  /** Checks that each partition has the records of a producer in the order they were sent. */
  public void order(String topic) {
    post("order", Map.of("topic", topic));
  }

  /** Checks that the keys or values, which are decimal integers, ascend in each partition. */
  public void order(String topic, By by) {
    post("order", Map.of("topic", topic, "by", by.name().toLowerCase(Locale.ROOT)));
  }

  /** Checks that no retry wrote a record twice. */
  public void noDuplicates(String topic) {
    post("noDuplicates", Map.of("topic", topic));
  }

  /** Checks that no retry wrote a record twice, given the producers' request timeout. */
  public void noDuplicates(String topic, Duration requestTimeout) {
    post("noDuplicates", Map.of("topic", topic, "requestTimeoutMs", requestTimeout.toMillis()));
  }

  /** Checks that no key or value repeats. */
  public void noDuplicates(String topic, By by) {
    post("noDuplicates", Map.of("topic", topic, "by", by.name().toLowerCase(Locale.ROOT)));
  }

  /** Checks that each committed record of one topic is in the other once. */
  public void exactlyOnce(String from, String into, By by) {
    post(
        "exactlyOnce",
        Map.of("from", from, "into", into, "by", by.name().toLowerCase(Locale.ROOT)));
  }

  private void post(String check, Map<String, ?> arguments) {
    cluster.request("POST", "/check/" + check, arguments);
  }
}
