package dev.kafkette;

import static dev.kafkette.ClientTest.assertFails;
import static dev.kafkette.ClientTest.values;
import static dev.kafkette.ExtensionTest.run;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.annotation.DirtiesContext;

/** A failed test fails alone. */
class IsolationTest {
  private static final String WRONG = "org.opentest4j.AssertionFailedError: wrong";
  private static final List<Future<?>> LOOPS = new CopyOnWriteArrayList<>();
  private static volatile boolean isStopping;

  static void eventually(BooleanSupplier condition) {
    long deadline = System.nanoTime() + SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "timed out");
      LockSupport.parkNanos(MILLISECONDS.toNanos(10));
    }
  }

  static void inBackground(Callable<?> work) {
    FutureTask<?> task = new FutureTask<>(work);
    LOOPS.add(task);
    new Thread(task).start();
  }

  static List<String> consume(Kafkette kafka, String protocol) {
    Map<String, Object> config = new HashMap<>(kafka.clientConfig());
    config.putAll(Map.of("group.id", protocol, "group.protocol", protocol));
    config.putAll(Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", 50));
    if (protocol.equals("classic")) {
      config.put("heartbeat.interval.ms", 100);
    }

    List<String> received = new CopyOnWriteArrayList<>();
    var strings = new StringDeserializer();
    inBackground(
        () -> {
          try (var consumer = new KafkaConsumer<>(config, strings, strings)) {
            consumer.subscribe(List.of("orders"));
            while (!isStopping) {
              consumer.poll(Duration.ofMillis(50)).forEach(each -> received.add(each.value()));
            }
          }
          return null;
        });
    return received;
  }

  static AtomicInteger produce(Kafkette kafka, boolean isTransactional) {
    Map<String, Object> config = new HashMap<>(kafka.clientConfig());
    config.put("transactional.id", isTransactional ? "till" : null);
    AtomicInteger sent = new AtomicInteger();
    var strings = new StringSerializer();
    inBackground(
        () -> {
          try (var producer = new KafkaProducer<>(config, strings, strings)) {
            if (isTransactional) {
              producer.initTransactions();
            }
            while (!isStopping) {
              if (isTransactional) {
                producer.beginTransaction();
              }
              producer.send(new ProducerRecord<>("noise", "x")).get();
              if (isTransactional) {
                producer.commitTransaction();
              }
              sent.incrementAndGet();
              LockSupport.parkNanos(MILLISECONDS.toNanos(20));
            }
          }
          return null;
        });
    eventually(() -> sent.get() > 0);
    return sent;
  }

  /** Shows that the services of a shared cluster have started. */
  static void joinAndLeave(Kafkette kafka) {
    Map<String, Object> config = kafka.clientConfig();
    config.put("group.id", "first");
    var strings = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(config, strings, strings)) {
      consumer.subscribe(List.of("orders"));
      eventually(() -> consumer.poll(Duration.ZERO) != null && !consumer.assignment().isEmpty());
    }
  }

  static void assertReceives(Kafkette kafka, List<List<String>> consumers, String value) {
    var record = KafkaRecord.of(null, value);
    kafka.produce("orders", List.of(record.withPartition(0), record.withPartition(1)));
    for (List<String> received : consumers) {
      eventually(() -> received.stream().filter(value::equals).count() == 2);
    }
  }

  @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
  abstract static class WithLoops {
    /** Fails if a client has thrown an exception. */
    @AfterAll
    static void stopLoops() throws Exception {
      isStopping = true;
      try {
        for (Future<?> loop : LOOPS) {
          loop.get(60, SECONDS);
        }
      } finally {
        LOOPS.clear();
        isStopping = false;
      }
    }
  }

  @KafketteTest(
      topics = {"orders", "noise"},
      partitions = 2)
  static class OwnCluster extends WithLoops {
    static Kafkette passed;
    static List<List<String>> received;
    static List<AtomicInteger> sent;
    static CompletableFuture<Void> hasEnded;
    static CompletableFuture<Void> lateCall;

    @Test
    @Order(1)
    void passes(Kafkette kafka) {
      passed = kafka;
      hasEnded = new CompletableFuture<>();
      lateCall = new CompletableFuture<>();
      assertEquals(kafka.bootstrapServers(), kafka.env().get("KAFKA_BOOTSTRAP_SERVERS"));
      joinAndLeave(kafka);
    }

    @Test
    @Order(2)
    void fails(Kafkette kafka) {
      received = List.of(consume(kafka, "classic"), consume(kafka, "consumer"));
      sent = List.of(produce(kafka, false), produce(kafka, true));
      assertReceives(kafka, received, "early");
      fail("wrong");
    }

    @Test
    @Order(3)
    @Timeout(value = 100, unit = MILLISECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void timesOut(Kafkette kafka) {
      hasEnded.join();
      Thread.interrupted();
      try {
        assertFails("TEST_ENDED", () -> kafka.produce("noise", "late"));
        lateCall.complete(null);
      } catch (AssertionError e) {
        lateCall.completeExceptionally(e);
      }
    }

    @Test
    @Order(4)
    void isAlone(Kafkette kafka) {
      hasEnded.complete(null);
      var all = new ReadOptions().with("isolation", "read_uncommitted");
      final int noise = kafka.read("noise", all).size();
      assertReceives(kafka, List.of(consume(kafka, "classic"), consume(kafka, "consumer")), "own");
      received.forEach(each -> assertEquals(List.of("early", "early"), each));

      for (AtomicInteger count : sent) {
        int before = count.get();
        eventually(() -> count.get() > before + 2);
      }
      lateCall.join();
      assertEquals(noise, kafka.read("noise", all).size());
      passed.until().leader("orders", 0);
    }
  }

  static class SharedCluster extends OwnCluster {
    @BeforeAll
    static void share(Kafkette kafka) {}
  }

  @EmbeddedKafkette(topics = {"orders", "noise"})
  static class Embedded extends WithLoops {
    static AtomicInteger sent;

    @Test
    @Order(1)
    void passes(Kafkette kafka) {
      joinAndLeave(kafka);
    }

    @Test
    @Order(2)
    void fails(Kafkette kafka) {
      sent = produce(kafka, false);
      assertReceives(kafka, List.of(consume(kafka, "classic")), "early");
      fail("wrong");
    }

    @Test
    @Order(3)
    void isAlone(Kafkette kafka) {
      final int noise = kafka.read("noise").size();
      assertReceives(kafka, List.of(consume(kafka, "classic")), "own");
      int before = sent.get();
      eventually(() -> sent.get() > before + 2);
      assertEquals(noise, kafka.read("noise").size());
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {OwnCluster.class, SharedCluster.class})
  void fencesClientsAndRevokesTheHandle(Class<?> type) {
    String timeout = "java.util.concurrent.TimeoutException: timesOut(dev.kafkette.Kafkette)";
    assertEquals(
        List.of("2 passed", WRONG, timeout + " timed out after 100 milliseconds"),
        run(false, type));
  }

  @Test
  void fencesClientsOfAnEmbeddedBroker() {
    assertEquals(List.of("2 passed", WRONG), run(false, Embedded.class));
  }

  @KafketteTest(topics = "orders", partitions = 2)
  static class LateService extends WithLoops {
    static Kafkette kafka;
    static List<String> received;

    @BeforeAll
    static void share(Kafkette shared) {
      kafka = shared;
    }

    @Test
    @Order(1)
    void fails() {
      received = consume(kafka, "classic");
      assertReceives(kafka, List.of(received), "first");
      fail("wrong");
    }

    @Test
    @Order(2)
    void isServed() {
      assertReceives(kafka, List.of(received), "second");
    }
  }

  @Test
  void keepsServicesThatConnectDuringTheFirstTest() {
    assertEquals(List.of("1 passed", WRONG), run(false, LateService.class));
  }

  @Configuration
  @EnableAutoConfiguration
  static class Application {
    @Autowired KafkaTemplate<String, String> template;

    @KafkaListener(id = "audit", topics = "greetings")
    void audit(String greeting) {}

    @KafkaListener(id = "greeter", topics = "names", autoStartup = "false")
    void greet(String name) {
      template.send("greetings", "hello " + name).join();
    }
  }

  @SpringBootTest(
      classes = Application.class,
      properties = "spring.kafka.consumer.auto-offset-reset=earliest")
  @KafketteTest(
      topics = {"names", "greetings", "orders"},
      partitions = 2)
  @DirtiesContext
  static class InSpring extends WithLoops {
    @Autowired KafkaListenerEndpointRegistry listeners;

    static void assertGreets(Kafkette kafka, String name) {
      kafka.produce("names", name);
      assertEquals(List.of("hello " + name), values(kafka.read("greetings", 1)));
      assertReceives(kafka, List.of(consume(kafka, "classic")), name);
    }

    @Test
    @Order(1)
    void passes() {}

    @Test
    @Order(2)
    void fails(Kafkette kafka) {
      listeners.getListenerContainer("greeter").start();
      assertGreets(kafka, "Ada");
      fail("wrong");
    }

    @Test
    @Order(3)
    void isAlone(Kafkette kafka) {
      assertGreets(kafka, "Grace");
    }
  }

  @Test
  void keepsTheClientsOfAnApplicationContext() {
    assertEquals(List.of("2 passed", WRONG), run(false, InSpring.class));
  }
}
