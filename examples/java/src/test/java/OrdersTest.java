import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Run with: npx kafkette start --brokers 3 --control-port 0 -- mvn test */
class OrdersTest {
  private final HttpClient http = HttpClient.newHttpClient();

  @BeforeEach
  void reset() throws Exception {
    control("POST", "/reset");
    control("PUT", "/topics/orders");
  }

  @Test
  void writesAnOrderAfterTheLeaderIsKilled() throws Exception {
    String leader = control("POST", "/until/leader?topic=orders&partition=0");
    try (var producer = new KafkaProducer<String, String>(clientConfig())) {
      producer.send(new ProducerRecord<>("orders", "two books")).get();
      control("POST", "/brokers/" + leader + "/kill");
      var written = producer.send(new ProducerRecord<>("orders", "a lamp")).get();
      assertEquals(1, written.offset());
    }
  }

  private Map<String, Object> clientConfig() {
    return Map.of(
        "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"),
        "key.serializer", StringSerializer.class,
        "value.serializer", StringSerializer.class);
  }

  /** Calls the control API and returns the JSON response. */
  private String control(String method, String path) throws Exception {
    var uri = URI.create(System.getenv("KAFKETTE_CONTROL_URL") + path);
    var request = HttpRequest.newBuilder(uri).method(method, BodyPublishers.noBody()).build();
    var response = http.send(request, BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
    return response.body();
  }
}
