import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkette.EmbeddedKafkette;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

@EmbeddedKafkette(
    topics = "orders",
    brokerProperties = {"listeners=PLAINTEXT://localhost:FREE_PORT", "port=FREE_PORT", "log.dir=out"})
class ListenersTest extends Descriptions {
  @Test
  void listensOnThePort(EmbeddedKafkaBroker broker) {
    assertThat(broker.getBrokersAsString()).isEqualTo("127.0.0.1:FREE_PORT");
  }
}
