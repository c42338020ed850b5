import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkette.EmbeddedKafkette;
import org.junit.jupiter.api.Test;

@EmbeddedKafkette(ports = FREE_PORT, zkSessionTimeout = 20_000, bootstrapServersProperty = "")
class PortsTest {
  @Test
  void setsTheSystemProperties() {
    assertThat(System.getProperty("spring.kafka.bootstrap-servers")).isEqualTo("127.0.0.1:FREE_PORT");
    assertThat(System.getProperty("spring.embedded.zookeeper.connect")).startsWith("127.0.0.1:");
  }
}
