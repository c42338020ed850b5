package dev.kafkette;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kafkette.TestCluster.Config;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.annotation.AnnotationUtils;

class ListenerSettingsTest {
  @Test
  void startsTheReleasedAnnotationOnThePortOfItsListener() throws IOException {
    int port;
    try (var socket = new ServerSocket(0)) {
      port = socket.getLocalPort();
    }

    var options = optionsOf("listeners=PLAINTEXT://localhost:" + port, "port=" + port);
    try (var kafka = Kafkette.start(options)) {
      assertEquals("127.0.0.1:" + port, kafka.bootstrapServers());
    }
  }

  @Test
  void leavesTheDefaultsOfTheReleasedAnnotationAlone() {
    var test = AnnotationUtils.synthesizeAnnotation(KafketteTest.class);
    assertEquals(new Config(new ClusterOptions(), true), Config.of(test));
  }

  @Test
  void selectsTheFirstListenerThatIsNotForControllers() {
    var options =
        optionsOf(
            "listeners=quorum://:9093, outside://0.0.0.0:9092",
            "controller.listener.names=quorum",
            "advertised.listeners=OUTSIDE://kafka.test:9092",
            "listener.security.protocol.map=QUORUM:SSL,OUTSIDE:PLAINTEXT");

    assertEquals(
        Map.of("properties", Map.of(), "port", 9092, "advertisedHost", "kafka.test"),
        ListenerSettings.translate(options).values);
  }

  @ParameterizedTest
  @CsvSource({
    "listeners=localhost:9092, port=9092, NAME://host:port",
    "listeners=CONTROLLER://:9093, port=9092, one for clients",
    "listeners=SASL_SSL://:9092, port=9092, not SASL_SSL",
    "listeners=OUTSIDE://:9092, listener.security.protocol.map=outside:SSL, not SSL",
    "listeners=PLAINTEXT://:9092, advertised.listeners=PLAINTEXT://localhost:8000, not 8000"
  })
  void rejectsListenersThatItCannotOpen(String listeners, String other, String expected) {
    var options = optionsOf(listeners, other);
    var error = assertThrows(KafketteException.class, () -> Kafkette.start(options));
    assertTrue(error.getMessage().contains(expected), error.getMessage());
  }

  private static ClusterOptions optionsOf(String... properties) {
    Map<String, Object> elements = Map.of("properties", properties);
    var test = AnnotationUtils.synthesizeAnnotation(elements, KafketteTest.class, null);
    return Config.of(test).options();
  }
}
