import java.io.FileInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** An at-least-once relay from orders to invoices. An exception ends the process. */
public class Relay {
  public static void main(String[] args) throws Exception {
    var common = new Properties();
    var file = System.getenv("KAFKA_CLIENT_PROPERTIES_FILE");
    if (file != null) {
      try (var stream = new FileInputStream(file)) {
        common.load(stream);
      }
    }
    common.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));

    var group = (Properties) common.clone();
    group.put("group.id", "relay");
    group.put("auto.offset.reset", "earliest");
    group.put("enable.auto.commit", "false");
    group.put("client.rack", System.getenv().getOrDefault("KAFKA_CLIENT_RACK", ""));

    try (var producer = new KafkaProducer<>(common, new ByteArraySerializer(), new ByteArraySerializer());
        var consumer = new KafkaConsumer<>(group, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of("orders"));

      while (true) {
        var sends = new ArrayList<Future<?>>();
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          sends.add(producer.send(new ProducerRecord<>("invoices", record.key(), record.value())));
        }

        for (var send : sends) send.get();
        if (!sends.isEmpty()) consumer.commitSync();
      }
    }
  }
}
