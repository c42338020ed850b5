import dev.kafkette.EmbeddedKafkette;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@EmbeddedKafkette
class PlainTest {
  @Test
  void neverRuns() {
    Assertions.fail();
  }
}

@SpringJUnitConfig
class ContextTest extends PlainTest {
  @Configuration
  static class Empty {}
}
