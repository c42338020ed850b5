import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkette.EmbeddedKafkette;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

@EmbeddedKafkette(
    brokerProperties = {
      "listeners=EXTERNAL://localhost:0,CONTROLLER://localhost:0",
      "listener.security.protocol.map=EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT",
      "controller.listener.names=CONTROLLER",
      "inter.broker.listener.name=EXTERNAL"
    })
class ListenersTest extends Descriptions {
  @Test
  void listensOnFreePort(EmbeddedKafkaBroker broker) {
    assertThat(broker.getBrokersAsString()).matches("localhost:[1-9]\\d*");
  }
}
