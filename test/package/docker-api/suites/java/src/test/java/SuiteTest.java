import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.ComposeContainer;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/** A user's tests with Testcontainers for Java. {@code kafkette containers} runs them. */
class SuiteTest {
  private static final String TOPIC = "orders";

  /** The library falls back to other engines, where these tests must not create containers. */
  @BeforeAll
  static void checkEngine() {
    String expected = System.getenv("DOCKER_HOST");
    assertNotNull(expected, "DOCKER_HOST is not set");

    var actual = DockerClientFactory.instance().getTransportConfig().getDockerHost();
    assertEquals(expected, actual.toString());
  }

  @Test
  void apache() throws Exception {
    try (var kafka = new KafkaContainer("apache/kafka:4.1.0")) {
      kafka.start();

      createTopic(kafka, "/opt/kafka/bin/kafka-topics.sh", "localhost:9093");
      checkRoundTrip(kafka.getBootstrapServers());
    }
  }

  /** The library reaches an exposed service through a container with socat. */
  @Test
  void compose() throws Exception {
    try (var project = new ComposeContainer(new File("compose.yaml"))) {
      project.withExposedService("kafka-1", 9092).start();

      String host = project.getServiceHost("kafka-1", 9092);
      checkRoundTrip(host + ":" + project.getServicePort("kafka-1", 9092));
    }
  }

  @Test
  void confluent() throws Exception {
    try (var network = Network.newNetwork();
        var kafka = new ConfluentKafkaContainer("confluentinc/cp-kafka:7.9.0")) {
      kafka.withNetwork(network).withListener("kafka:19092").start();

      createTopic(kafka, "kafka-topics", "kafka:19092");
      checkRoundTrip(kafka.getBootstrapServers());
    }
  }

  @Test
  @SuppressWarnings("deprecation")
  void zooKeeperMode() throws Exception {
    var image = DockerImageName.parse("confluentinc/cp-kafka:7.4.0");
    try (var kafka = new org.testcontainers.containers.KafkaContainer(image)) {
      kafka.start();

      createTopic(kafka, "kafka-topics", "localhost:9092");
      checkRoundTrip(kafka.getBootstrapServers());
    }
  }

  private static void createTopic(GenericContainer<?> container, String tool, String broker)
      throws Exception {
    var result =
        container.execInContainer(tool, "--bootstrap-server", broker, "--create", "--topic", TOPIC);

    assertEquals(0, result.getExitCode(), result.getStderr());
    assertTrue(result.getStdout().contains("Created topic orders"), result.getStdout());
  }

  private static void checkRoundTrip(String servers) throws Exception {
    Map<String, Object> producerConfig = Map.of("bootstrap.servers", servers);
    var serializer = new StringSerializer();
    try (var producer = new KafkaProducer<>(producerConfig, serializer, serializer)) {
      producer.send(new ProducerRecord<>(TOPIC, "first")).get();
    }

    Map<String, Object> consumerConfig =
        Map.of("bootstrap.servers", servers, "group.id", "readers", "auto.offset.reset", "earliest");
    var deserializer = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(consumerConfig, deserializer, deserializer)) {
      consumer.subscribe(List.of(TOPIC));
      var records = consumer.poll(Duration.ofSeconds(60));

      assertEquals(1, records.count());
      assertEquals("first", records.iterator().next().value());
    }
  }
}
