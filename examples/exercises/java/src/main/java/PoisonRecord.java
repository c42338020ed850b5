// Copies each order to the topic "payments". An order without a customer belongs in "invalid-orders".
import com.google.gson.JsonParser;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

// After an error, the program exits, and the grader restarts it, as Kubernetes would.
void main() throws Exception {
    var servers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
    Map<String, Object> consumerConfig = Map.of(
            "bootstrap.servers", servers,
            "group.id", "payments",
            "auto.offset.reset", "earliest",
            "enable.auto.commit", false,
            "heartbeat.interval.ms", 300,
            "fetch.max.wait.ms", 100);
    Map<String, Object> producerConfig = Map.of(
            "bootstrap.servers", servers,
            "linger.ms", 0);

    try (var consumer = new KafkaConsumer<>(consumerConfig, new StringDeserializer(), new StringDeserializer());
            var producer = new KafkaProducer<>(producerConfig, new StringSerializer(), new StringSerializer())) {
        consumer.subscribe(List.of("orders"));

        while (true) {
            for (var record : consumer.poll(Duration.ofMillis(100))) {
                producer.send(toPayment(record.value())).get();

                var partition = new TopicPartition(record.topic(), record.partition());
                consumer.commitSync(Map.of(partition, new OffsetAndMetadata(record.offset() + 1)));
            }
        }
    }
}

ProducerRecord<String, String> toPayment(String value) {
    var order = JsonParser.parseString(value).getAsJsonObject();
    var customer = order.get("customer").getAsString();
    return new ProducerRecord<>("payments", customer.toLowerCase(Locale.ROOT), value);
}
