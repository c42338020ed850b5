package dev.kafkette;

import static dev.kafkette.ClientTest.values;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.ClassSelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Runs the static member classes, which Surefire skips, and looks at their results. */
class ExtensionTest {
  private static final Set<Engine> CLUSTERS = ConcurrentHashMap.newKeySet();

  /** Returns the number of tests that passed, followed by the code of each failure. */
  static List<String> run(boolean isParallel, Class<?>... classes) {
    String prefix = "junit.jupiter.execution.parallel.";
    var results =
        EngineTestKit.engine("junit-jupiter")
            .configurationParameter(prefix + "enabled", String.valueOf(isParallel))
            .configurationParameter(prefix + "mode.default", "concurrent")
            .configurationParameter(prefix + "config.strategy", "fixed")
            .configurationParameter(prefix + "config.fixed.parallelism", "3")
            .selectors(
                Stream.of(classes)
                    .map(DiscoverySelectors::selectClass)
                    .toArray(ClassSelector[]::new))
            .execute();
    Stream<String> failures =
        results.allEvents().failed().stream()
            .map(event -> event.getRequiredPayload(TestExecutionResult.class).getThrowable().get())
            .peek(Throwable::printStackTrace)
            .map(error -> error instanceof KafketteException e ? e.code() : error.toString());
    return Stream.concat(Stream.of(results.testEvents().succeeded().count() + " passed"), failures)
        .toList();
  }

  static void assertAlone(Kafkette kafka) {
    CLUSTERS.add(kafka.engine);
    String value = UUID.randomUUID().toString();
    kafka.produce("orders", value);
    assertEquals(List.of(value), values(kafka.read("orders")));
  }

  @BeforeEach
  void forgetClusters() {
    CLUSTERS.clear();
  }

  @KafketteTest(topics = "orders")
  static class Plain {
    @RepeatedTest(2)
    void writes(Kafkette kafka) {
      assertAlone(kafka);
    }
  }

  static class Inherited extends Plain {
    @Nested
    class Inner extends Plain {}
  }

  static class Registered {
    @RegisterExtension
    static final KafketteExtension KAFKA =
        new KafketteExtension(new ClusterOptions().topic("orders", new TopicOptions()));

    @RepeatedTest(2)
    void writes(Kafkette kafka) {
      assertSame(kafka, CompletableFuture.supplyAsync(KAFKA::cluster).join());
      assertAlone(kafka);
    }
  }

  @KafketteTest(topics = "orders")
  static class Seeded {
    static Kafkette ofClass;

    @BeforeAll
    static void remember(Kafkette kafka) {
      ofClass = kafka;
    }

    @AfterAll
    static void leaveRecord() {
      ofClass.produce("orders", "left behind");
    }

    @RepeatedTest(4)
    void writes(Kafkette kafka) {
      assertSame(ofClass, kafka);
      assertAlone(kafka);
    }

    @Nested
    class Inner {
      Inner(Kafkette kafka) {
        assertSame(ofClass, kafka);
      }

      @RepeatedTest(2)
      void writes() {
        assertAlone(ofClass);
      }
    }
  }

  @Test
  void sharesOneEngineAndResetsIt() {
    assertEquals(
        List.of("14 passed"),
        run(false, Seeded.class, Plain.class, Inherited.class, Registered.class));
    assertEquals(1, CLUSTERS.size());
    ClientTest.assertFails("CONFIG", Registered.KAFKA::cluster);
  }

  @KafketteTest(topics = "orders")
  static class Overlapping {
    static final CyclicBarrier BOTH = new CyclicBarrier(2);

    @RepeatedTest(2)
    void writes(Kafkette kafka) throws Exception {
      BOTH.await(60, SECONDS);
      assertAlone(kafka);
      BOTH.await(60, SECONDS);
    }
  }

  @Test
  void isolatesConcurrentTests() {
    assertEquals(List.of("2 passed"), run(true, Overlapping.class));
    assertEquals(2, CLUSTERS.size());
    assertEquals(List.of("8 passed"), run(true, Seeded.class, Plain.class));
  }

  @KafketteTest(topics = "orders")
  static class Outer {
    @Nested
    @KafketteTest(
        topics = "orders",
        partitions = 2,
        options = "{\"topics\": {\"orders\": {\"partitions\": 3}}}",
        properties = "log.retention.ms = -1",
        reset = false)
    class Accumulating {
      @RepeatedTest(2)
      void writes(Kafkette kafka, RepetitionInfo repetition) {
        kafka.produce("orders", List.of(KafkaRecord.of(null, "one").withPartition(2)));
        kafka.until().leader(kafka.topic(new TopicOptions()), 1);
        assertEquals(repetition.getCurrentRepetition(), kafka.read("orders").size());
      }
    }
  }

  @Test
  void appliesTheOptionsOfNestedClasses() {
    assertEquals(List.of("2 passed"), run(false, Outer.class));
  }

  @KafketteTest(topics = "orders")
  @TestMethodOrder(MethodOrderer.MethodName.class)
  static class Failing {
    @Test
    void first(Kafkette kafka) {
      kafka.produce("orders", "left behind");
      kafka.request("POST", "/faults", Map.of("api", "Produce", "disconnect", true));
    }

    @Test
    void second(Kafkette kafka) {
      assertAlone(kafka);
      long pid = Json.field(((List<?>) kafka.request("GET", "/brokers", Map.of())).get(0), "pid");
      ProcessHandle.current()
          .children()
          .filter(child -> child.pid() == pid)
          .forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void third(Kafkette kafka) {
      assertAlone(kafka);
    }
  }

  @Test
  void failsOnlyTheTestWithAnUnfiredFaultOrDeadEngine() {
    assertEquals(List.of("1 passed", "FAULT_NOT_FIRED", "ENGINE_DIED"), run(false, Failing.class));
  }
}
