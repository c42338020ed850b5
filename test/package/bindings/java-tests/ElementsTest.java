import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkette.EmbeddedKafkette;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.context.EmbeddedKafka;

class ElementsTest {
  @Test
  void hasEachOfSpringsElementsWithItsDefault() throws Exception {
    for (var element : EmbeddedKafka.class.getDeclaredMethods()) {
      var own = EmbeddedKafkette.class.getMethod(element.getName());
      assertThat(own.getDefaultValue()).as(element.getName()).isEqualTo(element.getDefaultValue());
    }
  }
}
