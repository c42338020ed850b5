package dev.kafkette;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Each failing test has a record rejected in a topic that only its diagnosis may name. */
class DiagnosisTest {
  private static final Pattern TOPIC = Pattern.compile("small-([a-z]+)");

  static String reject(Kafkette kafka, String name) {
    var options = new TopicOptions().with("configs", Map.of("max.message.bytes", 100));
    String topic = kafka.topic("small-" + name, options);
    var strings = new StringSerializer();
    try (var producer = new KafkaProducer<>(kafka.clientConfig(), strings, strings)) {
      producer.send(new ProducerRecord<>(topic, "x".repeat(500)));
    }
    return topic;
  }

  static void fail(Kafkette kafka, String name) {
    assertEquals(1, kafka.read(reject(kafka, name)).size());
  }

  /** Returns the topics that each diagnosis in the text names. */
  static Stream<String> topicsIn(String text) {
    return Stream.of(text.split("Kafkette diagnosis:"))
        .skip(1)
        .map(each -> TOPIC.matcher(each).results().map(match -> match.group(1)))
        .map(names -> names.distinct().collect(Collectors.joining("+")));
  }

  static String run(Class<?> type) {
    return EngineTestKit.engine("junit-jupiter")
        .selectors(DiscoverySelectors.selectClass(type))
        .execute()
        .allEvents()
        .finished()
        .stream()
        .flatMap(it -> it.getRequiredPayload(TestExecutionResult.class).getThrowable().stream())
        .flatMap(error -> topicsIn(stackTraceOf(error)))
        .sorted()
        .collect(Collectors.joining(" "));
  }

  static String stackTraceOf(Throwable error) {
    StringWriter text = new StringWriter();
    error.printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  @KafketteTest(topics = "orders")
  static class Bodies {
    @Test
    void assertion(Kafkette kafka) {
      fail(kafka, "assertion");
    }

    @Test
    void read(Kafkette kafka) {
      kafka.read(reject(kafka, "read"), new ReadOptions().count(1).timeout(Duration.ofMillis(99)));
    }

    @Test
    void fault(Kafkette kafka) {
      reject(kafka, "fault");
      kafka.fault(FaultOptions.request("Fetch").disconnect());
    }

    @Test
    void skipped(Kafkette kafka) {
      reject(kafka, "skipped");
      abort();
    }

    @TestFactory
    Stream<DynamicTest> dynamic(Kafkette kafka) {
      return Stream.of("one", "two").map(name -> dynamicTest(name, () -> fail(kafka, name)));
    }
  }

  @KafketteTest(topics = "orders")
  abstract static class Empty {
    @Test
    void runs() {}
  }

  static class InConstructor extends Empty {
    InConstructor(Kafkette kafka) {
      fail(kafka, "constructor");
    }
  }

  static class InBeforeAll extends Empty {
    @BeforeAll
    static void prepare(Kafkette kafka) {
      fail(kafka, "all");
    }
  }

  static class InAfterEach extends Empty {
    @AfterEach
    void verify(Kafkette kafka) {
      fail(kafka, "after");
    }
  }

  static class InBeforeEach extends InAfterEach {
    @BeforeEach
    void prepare(Kafkette kafka) {
      fail(kafka, "before");
    }
  }

  @KafketteTest(topics = "orders")
  static class Hanging {
    @BeforeEach
    void prepare(Kafkette kafka) {
      reject(kafka, "timeout");
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MILLISECONDS)
    void waits() throws InterruptedException {
      new CountDownLatch(1).await();
    }
  }

  static class Application {}

  @KafketteTest(reset = false)
  @SpringJUnitConfig(Application.class)
  @DirtiesContext
  static class SpringWithoutReset {
    @ParameterizedTest
    @ValueSource(strings = {"one", "two"})
    void assertion(String name, Kafkette kafka) {
      fail(kafka, name);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "Bodies, assertion fault one read two",
    "InConstructor, constructor",
    "InBeforeAll, all",
    "InBeforeEach, before",
    "InAfterEach, after",
    "Hanging, timeout",
    "SpringWithoutReset, one two"
  })
  void explainsEachFailureOnce(String name, String topics) throws Exception {
    assertEquals(topics, run(Class.forName(getClass().getName() + "$" + name)));
  }

  static class BrokenApplication {
    BrokenApplication(Kafkette kafka) {
      fail(kafka, "context");
    }
  }

  @SpringJUnitConfig(BrokenApplication.class)
  static class InSpringContext extends Empty {}

  @Test
  void explainsContextsThatFailToLoad() {
    PrintStream original = System.err;
    var output = new ByteArrayOutputStream();
    System.setErr(new PrintStream(output, true, UTF_8));
    try {
      run(InSpringContext.class);
    } finally {
      System.setErr(original);
    }
    assertEquals(List.of("context"), topicsIn(output.toString(UTF_8)).toList());
  }

  @Test
  void servesTheDashboardTracesAndAdvice(@TempDir Path directory) throws Exception {
    Path relative = Path.of("").toAbsolutePath().relativize(directory);
    try (var kafka = Kafkette.start(new ClusterOptions().dashboard().trace(relative))) {
      String[] link = kafka.dashboardUrl().split("#token=");
      var login =
          HttpRequest.newBuilder(URI.create(link[0]))
              .version(HttpClient.Version.HTTP_1_1)
              .header("Authorization", "Bearer " + link[1])
              .POST(HttpRequest.BodyPublishers.noBody())
              .build();
      var response = HttpClient.newHttpClient().send(login, HttpResponse.BodyHandlers.discarding());
      assertTrue(response.headers().firstValue("Set-Cookie").isPresent());

      reject(kafka, "orders");
      Diagnosis diagnosis = kafka.diagnose();
      assertNotNull(diagnosis.cause());
      assertEquals(directory, Path.of(diagnosis.tracePath()).getParent());

      String advice = assertThrows(KafketteException.class, () -> kafka.read("x")).getMessage();
      assertTrue(advice.contains("kafka.topic(\"x\", new TopicOptions())"), advice);
    }
  }
}
