import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Prints the owner, name, type and validator of each client and topic setting, separated by tabs. */
public class KafkaSettings {
  public static void main(String[] args) {
    Map.of(
            "producer", ProducerConfig.configDef().configKeys(),
            "consumer", ConsumerConfig.configDef().configKeys(),
            "admin", AdminClientConfig.configDef().configKeys(),
            "topic", LogConfig.configKeys())
        .forEach((owner, keys) -> keys.values().forEach(key ->
            System.out.println(owner + "\t" + key.name + "\t" + key.type + "\t" + key.validator)));
  }
}
