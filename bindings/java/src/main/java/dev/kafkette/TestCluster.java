package dev.kafkette;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A cluster that serves one test at a time, and is reset after each. */
final class TestCluster {
  /**
   * Tests can share a cluster if their configs are equal. An embedded one has no options, because
   * they depend on the placeholders of the application context.
   */
  record Config(ClusterOptions options, boolean reset, EmbeddedKafkette embedded) {
    Config(ClusterOptions options, boolean reset) {
      this(options, reset, null);
    }

    static Config of(KafketteTest test) {
      if (!(Json.parse(test.options()) instanceof Map<?, ?> json)) {
        throw new KafketteException("CONFIG", "The options of @KafketteTest must be a JSON object");
      }
      ClusterOptions options = new ClusterOptions(Json.cast(json));
      options = test.brokers() == 1 ? options : options.brokers(test.brokers());
      options = test.protocol().isEmpty() ? options : options.protocol(test.protocol());
      options = test.registry() ? options.registry() : options;
      options =
          test.dashboard() && !(json.get("dashboard") instanceof Map)
              ? options.dashboard()
              : options;
      options = test.trace() && !(json.get("trace") instanceof String) ? options.trace() : options;
      options = test.connect() == 0 ? options : options.connect(test.connect());
      options =
          test.partitions() == 1 ? options : options.property("num.partitions", test.partitions());
      for (String name : test.topics()) {
        boolean isListed = json.get("topics") instanceof Map<?, ?> all && all.containsKey(name);
        options = isListed ? options : options.topic(name, new TopicOptions());
      }
      for (String property : test.properties()) {
        String[] parts = property.split("=", 2);
        if (parts.length < 2) {
          throw new KafketteException("CONFIG", "Each of the properties must be \"name=value\"");
        }
        options = options.property(parts[0].strip(), parts[1].strip());
      }
      return new Config(options, test.reset());
    }
  }

  private static final int MAX_IDLE = Math.max(4, Runtime.getRuntime().availableProcessors());
  private static final Deque<TestCluster> IDLE = new ArrayDeque<>();
  private static final int MAX_ABANDONED = 4;

  /** The references keep the standard input of these engines open. */
  private static final Set<TestCluster> ABANDONED = ConcurrentHashMap.newKeySet();

  final Config config;
  final Kafkette kafka;

  /** Null without {@link EmbeddedKafkette}. */
  final EmbeddedBroker broker;

  final Set<Class<?>> testClasses = new HashSet<>();
  volatile Class<?> lastTestClass;
  volatile Runnable afterReset = () -> {};
  private final ReentrantLock turn = new ReentrantLock();
  private volatile boolean isDirty;
  private volatile KafketteException closeFailure;

  TestCluster(Config config, UnaryOperator<String> placeholders) {
    this.config = config;
    if (config.embedded() == null) {
      broker = null;
      kafka = Kafkette.start(config.options());
    } else {
      broker = new EmbeddedBroker(new EmbeddedOptions(config.embedded(), placeholders));
      kafka = broker.kafka;
    }
  }

  /** Returns a cluster that no other test uses until it is released. */
  static TestCluster acquire(Config config) {
    synchronized (IDLE) {
      IDLE.removeIf(idle -> !idle.kafka.engine.isRunning());
      for (TestCluster idle : IDLE) {
        if (idle.config.equals(config)) {
          IDLE.remove(idle);
          return idle;
        }
      }
    }
    return new TestCluster(config, UnaryOperator.identity());
  }

  void release() {
    if (ABANDONED.contains(this)) {
      return;
    }

    TestCluster surplus = this;
    if (config.reset() && !isDirty) {
      synchronized (IDLE) {
        IDLE.addFirst(this);
        surplus = IDLE.size() > MAX_IDLE ? IDLE.removeLast() : null;
      }
    }
    if (surplus != null) {
      surplus.kafka.engine.stop();
    }
  }

  /** Waits for the test that is using the cluster. Call {@link #end} even if this throws. */
  void begin() {
    turn.lock();
    if (isDirty) {
      reset();
    }
  }

  /**
   * Throws if a fault never fired, and passes that exception to onFailure before the reset. A
   * work-stealing thread may run one test inside another. The cluster is exclusive if no class or
   * application context shares it.
   */
  void end(RunningTest test, boolean isExclusive, Consumer<Throwable> onFailure) {
    try {
      if (closeFailure != null) {
        throw closeFailure;
      } else if (turn.getHoldCount() == 1 && !kafka.engine.isStopped) {
        try {
          kafka.endFaults();
        } catch (KafketteException e) {
          onFailure.accept(e);
          throw e;
        } finally {
          kafka.engine.endTest();
          if (!(test.end(this) && isExclusive && abandon())) {
            reset();
          }
        }
      }
    } finally {
      closeFailure = null;
      turn.unlock();
    }
  }

  /** Spring may close a context before the test ends, and only logs an exception. */
  void close() {
    try {
      kafka.close();
    } catch (KafketteException e) {
      closeFailure = e;
    }
  }

  /**
   * Tries to leave the cluster to a failed test's clients, whose new connections would not be
   * fenced. It keeps running, so that they get no errors and no other cluster gets its ports.
   */
  private boolean abandon() {
    return !kafka.hasFixedPort && ABANDONED.size() < MAX_ABANDONED && ABANDONED.add(this);
  }

  private void reset() {
    if (config.reset()) {
      isDirty = true;
      kafka.request("POST", "/reset", Map.of());
      afterReset.run();
      isDirty = false;
    }
  }
}
