package dev.kafkette;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** A test whose end fences the clients that it leaves behind, if it has failed. */
final class RunningTest {
  /** The test whose method the thread runs. After a timeout, that thread may outlive the test. */
  static final ThreadLocal<RunningTest> OF_THREAD = new ThreadLocal<>();

  private final String name;
  private final Map<TestCluster, Object> ids = new HashMap<>();
  private volatile boolean isRevoked;
  volatile boolean hasFailed;

  /** Returns the arguments that exempt the application's clients from the fence. */
  Supplier<Map<String, ?>> services = Map::of;

  RunningTest(String name) {
    this.name = name;
  }

  void begin(TestCluster cluster, boolean isAfterSetup) {
    if (!cluster.kafka.engine.isStopped) {
      var arguments = Map.of("name", name, "afterSetup", isAfterSetup);
      ids.put(cluster, cluster.kafka.request("POST", "/tests", arguments));
    }
  }

  /** Returns whether the cluster's only clients are those that this test has left behind. */
  boolean end(TestCluster cluster) {
    isRevoked = hasFailed;
    Object id = ids.remove(cluster);
    if (id == null) {
      return false;
    }

    try {
      Map<String, Object> arguments = new HashMap<>(hasFailed ? services.get() : Map.of());
      arguments.put("failed", hasFailed);
      Object result = cluster.kafka.engine.request("POST", "/tests/" + id + "/end", arguments);
      return Json.field(result, "abandoned");
    } catch (KafketteException e) {
      Engine.warn("The clients of \"" + name + "\" may still be running: " + e.getMessage());
      return false;
    }
  }

  /** Throws once the test has failed and ended. The test may be null. */
  static void check(RunningTest test) {
    if (test != null && test.isRevoked) {
      throw new KafketteException(
          "TEST_ENDED",
          "The test \"" + test.name + "\" has failed, so it can no longer use the cluster");
    }
  }
}
