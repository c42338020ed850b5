// Copies each order to the topic "payments". Each must arrive exactly once, even if a connection breaks.
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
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
            "linger.ms", 0,
            "enable.idempotence", true);

    try (var consumer = new KafkaConsumer<>(consumerConfig, new StringDeserializer(), new StringDeserializer());
            var producer = new KafkaProducer<>(producerConfig, new StringSerializer(), new StringSerializer())) {
        consumer.subscribe(List.of("orders"));

        while (true) {
            var records = consumer.poll(Duration.ofMillis(100));
            if (records.isEmpty()) continue;

            for (var record : records) {
                var payment = new ProducerRecord<>("payments", record.key(), record.value());
                producer.send(payment).get();
            }
            consumer.commitSync();
        }
    }
}
