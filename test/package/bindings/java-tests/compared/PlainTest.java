import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkette.EmbeddedKafkette;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;
import org.springframework.kafka.test.utils.KafkaTestUtils;

/** Has no Spring context. */
@EmbeddedKafkette(
    topics = {"orders", "invoices"},
    brokerProperties = {"num.partitions: 3", "", "auto.offset.reset=earliest"},
    bootstrapServersProperty = "plain.brokers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlainTest {
  private final String serversAtConstruction = System.getProperty("plain.brokers");
  private final EmbeddedKafkaBroker broker = EmbeddedKafkaCondition.getBroker();

  @Test
  void publishesTheBrokerBeforeTheConstructorRuns(EmbeddedKafkaBroker parameter) {
    assertThat(parameter).isSameAs(broker);
    assertThat(broker.getBrokersAsString())
        .isEqualTo(serversAtConstruction)
        .isEqualTo(System.getProperty("spring.embedded.kafka.brokers"));
  }

  @RepeatedTest(2)
  void keepsTheRecordsOfEarlierTests(RepetitionInfo repetition) {
    int count = repetition.getCurrentRepetition();
    produce("orders", "a lamp");

    try (var consumer = consumer()) {
      broker.consumeFromAnEmbeddedTopic(consumer, "orders");
      var records = KafkaTestUtils.getRecords(consumer, Duration.ofSeconds(60), count);
      assertThat(records).hasSize(count);
    }
  }

  @Test
  void seeksToTheEnd() {
    produce("invoices", "old");

    try (var consumer = consumer()) {
      broker.consumeFromAllEmbeddedTopics(consumer, true);
      produce("invoices", "new");
      assertThat(KafkaTestUtils.getSingleRecord(consumer, "invoices").value()).isEqualTo("new");
      assertThatThrownBy(() -> broker.consumeFromAnEmbeddedTopic(consumer, "unlisted"))
          .isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void createsTopics() throws Exception {
    broker.addTopics("named");
    broker.addTopics(new NewTopic("described", 4, (short) 1));
    produce("automatic", "a lamp");

    assertThat(broker.getPartitionsPerTopic()).isEqualTo(2);
    assertThat(broker.getTopics()).contains("orders", "named", "described");
    assertThat(broker.getTopics()).doesNotContain("automatic");
    try (var admin = Admin.create(Map.of("bootstrap.servers", broker.getBrokersAsString()))) {
      var names = List.of("orders", "named", "described", "automatic");
      var topics = admin.describeTopics(names).allTopicNames().get();
      var counts = names.stream().map(name -> topics.get(name).partitions().size());
      assertThat(counts).containsExactly(2, 2, 4, 3);
    }
  }

  @Test
  void reportsTopicsThatItCannotCreate() {
    var results = broker.addTopicsWithResults("orders", "fresh");

    assertThat(results).containsEntry("fresh", null);
    assertThat(results.get("orders")).hasCauseInstanceOf(TopicExistsException.class);
    assertThatThrownBy(() -> broker.addTopics("orders"))
        .isExactlyInstanceOf(KafkaException.class)
        .hasRootCauseInstanceOf(TopicExistsException.class);
    assertThatThrownBy(() -> broker.addTopics(new NewTopic("orders", 1, (short) 1)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Nested
  class Inner {
    @Test
    void hasTheSameBroker() {
      assertThat(EmbeddedKafkaCondition.getBroker()).isSameAs(broker);
    }
  }

  private void produce(String topic, String value) {
    try (var producer = new KafkaProducer<Integer, String>(KafkaTestUtils.producerProps(broker))) {
      producer.send(new ProducerRecord<>(topic, 0, 1, value));
    }
  }

  private KafkaConsumer<Integer, String> consumer() {
    String group = UUID.randomUUID().toString();
    return new KafkaConsumer<>(KafkaTestUtils.consumerProps(group, "false", broker));
  }
}
