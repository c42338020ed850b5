package dev.kafkette;

import static dev.kafkette.ExtensionTest.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Covers what has no counterpart in Spring. The package tests compare the rest with it. */
class EmbeddedTest {
  private final PrintStream standardError = System.err;
  private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

  @BeforeEach
  void captureErrors() {
    System.setErr(new PrintStream(errors, true, UTF_8));
  }

  @AfterEach
  void restoreErrors() {
    System.setErr(standardError);
  }

  @EmbeddedKafkette
  static class Plain {
    @Test
    void first(Kafkette kafka) {
      DiagnosisTest.fail(kafka, "first");
    }

    @Test
    void second(Kafkette kafka) {
      DiagnosisTest.fail(kafka, "second");
    }
  }

  @EmbeddedKafkette
  @SpringJUnitConfig(SpringTest.Empty.class)
  @DirtiesContext(classMode = DirtiesContext.ClassMode.BEFORE_EACH_TEST_METHOD)
  static class Dirty {
    @Autowired Kafkette kafka;

    @Test
    void first() {
      DiagnosisTest.fail(kafka, "first");
    }

    @Test
    void second() {
      DiagnosisTest.fail(kafka, "second");
    }
  }

  @Test
  void diagnosesEachFailedTestWithoutTheEarlierOnes() {
    assertEquals("first second", DiagnosisTest.run(Plain.class));
    assertEquals("first second", DiagnosisTest.run(Dirty.class));
  }

  @EmbeddedKafkette
  @SpringJUnitConfig(SpringTest.Empty.class)
  @DirtiesContext
  static class Destroyed {
    @Test
    void stopsTheCluster(EmbeddedKafkaBroker broker, Kafkette kafka) {
      broker.destroy();
      assertFalse(kafka.engine.isRunning());
    }
  }

  @KafketteTest
  static class Both extends Plain {}

  @Test
  void allowsDestroyButNotTwoAnnotations() {
    assertEquals(List.of("1 passed", "CONFIG"), run(false, Destroyed.class, Both.class));
  }

  static Stream<Map<String, Object>> invalidElements() {
    return Stream.of(
        Map.of("count", 2, "ports", new int[] {19092}),
        Map.of("count", 2, "ports", new int[] {19092, 29092}),
        Map.of("count", 2, "ports", new int[] {0, 1}),
        Map.of("brokerPropertiesLocation", "classpath:missing.properties"));
  }

  @ParameterizedTest
  @MethodSource("invalidElements")
  void rejectsInvalidElements(Map<String, Object> elements) {
    var error = assertThrows(KafketteException.class, optionsOf(elements)::toClusterOptions);
    assertEquals("CONFIG", error.code());
  }

  @Test
  void warnsAboutEverythingThatHasNoEffect() {
    String[] settings = {"log.dir=out", "num.partition=3", "broker.id=7"};
    var elements = Map.<String, Object>of("zookeeperPort", 2181, "brokerProperties", settings);
    var broker = new EmbeddedBroker(optionsOf(elements));
    try {
      broker.kafkaPorts(9092).brokerProperties(Map.of());
      assertEquals(0, broker.kafka.until().quorumLeader());
    } finally {
      broker.destroy();
    }

    String text = errors.toString(UTF_8);
    var names =
        List.of("zookeeperPort", "log.dir", "num.partition", "broker.id", "kafkaPorts", "brokerPr");
    names.forEach(name -> assertTrue(text.contains(name), text));
    assertEquals(names.size(), text.lines().count(), text);
  }

  @Test
  void rejectsMisspelledAccessRestriction() {
    var options = optionsOf(Map.of("brokerProperties", "ssl.client.aut=required"));
    var error = assertThrows(KafketteException.class, () -> new EmbeddedBroker(options));
    assertTrue(error.getMessage().contains("ssl.client.aut"), error.getMessage());
  }

  @Test
  void avoidsTakenPortOnlyInKraftMode() throws IOException {
    int port;
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = taken.getLocalPort();
      assertEquals(port, portOf(false, port));
      assertEquals("", errors.toString(UTF_8));

      assertEquals(0, portOf(true, port));
      assertNotEquals("", errors.toString(UTF_8));
    }

    assertEquals(port, portOf(true, port));
  }

  private static Object portOf(boolean kraft, int port) {
    var options = optionsOf(Map.of("kraft", kraft, "ports", new int[] {port}));
    return options.toClusterOptions().values.get("port");
  }

  private static EmbeddedOptions optionsOf(Map<String, Object> elements) {
    var test = AnnotationUtils.synthesizeAnnotation(elements, EmbeddedKafkette.class, null);
    return new EmbeddedOptions(test, UnaryOperator.identity());
  }
}
