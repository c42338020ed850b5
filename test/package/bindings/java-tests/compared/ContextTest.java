import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkette.EmbeddedKafkette;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.NestedTestConfiguration;
import org.springframework.test.context.NestedTestConfiguration.EnclosingConfiguration;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class ContextTest {
  private static final List<EmbeddedKafkaBroker> BROKERS = new ArrayList<>();

  @Configuration
  @EnableAutoConfiguration
  static class Shop {
    final BlockingQueue<String> orders = new LinkedBlockingQueue<>();

    @KafkaListener(topics = "orders", groupId = "shop", properties = "auto.offset.reset=earliest")
    void receive(String order) {
      orders.add(order);
    }
  }

  @Configuration
  static class Empty {}

  @SpringBootTest(
      classes = Shop.class,
      properties = {"shop.topic=orders", "shop.bytes=2000000", "shop.file=broker.properties"})
  @EmbeddedKafkette(
      topics = {"${shop.topic}", "${shop.other:invoices}"},
      brokerProperties = "log.retention.hours=${shop.hours:5}",
      brokerPropertiesLocation = "classpath:${shop.file}")
  abstract static class Base {
    @Autowired
    @Qualifier(EmbeddedKafkaBroker.BEAN_NAME)
    EmbeddedKafkaBroker broker;

    @Test
    void deliversToTheListener(
        @Autowired KafkaTemplate<String, String> template, @Autowired Shop shop) throws Exception {
      BROKERS.add(broker);
      template.send("orders", "a lamp");
      assertThat(shop.orders.poll(60, SECONDS)).isEqualTo("a lamp");
    }
  }

  @Nested
  @Order(1)
  class First extends Base {
    @Test
    void resolvesPlaceholders() throws Exception {
      assertThat(broker.getTopics()).containsExactlyInAnyOrder("orders", "invoices");

      try (var admin = Admin.create(Map.of("bootstrap.servers", broker.getBrokersAsString()))) {
        var resource = new ConfigResource(ConfigResource.Type.BROKER, "0");
        var config = admin.describeConfigs(List.of(resource)).all().get().get(resource);
        assertThat(config.get("log.retention.hours").value()).isEqualTo("5");
        assertThat(config.get("message.max.bytes").value()).isEqualTo("2000000");
      }
    }

    @Nested
    class Inner {
      @Test
      void hasTheSameBroker(@Value("${spring.embedded.kafka.brokers}") String servers) {
        assertThat(servers).isEqualTo(broker.getBrokersAsString());
      }
    }
  }

  @Nested
  @Order(2)
  @DirtiesContext
  class Cached extends Base {}

  @Nested
  @Order(3)
  @DirtiesContext
  class AfterDirty extends Base {}

  @Nested
  @Order(4)
  @DirtiesContext
  @EmbeddedKafkette
  @SpringBootTest(classes = Empty.class, properties = "spring.kafka.bootstrap-servers=localhost:1")
  class Overridden {
    @Test
    void keepsTheAddressOfTheTest(@Value("${spring.kafka.bootstrap-servers}") String servers) {
      assertThat(servers).isEqualTo("localhost:1");
    }

    @Nested
    @NestedTestConfiguration(EnclosingConfiguration.OVERRIDE)
    @SpringJUnitConfig(Empty.class)
    class Separate {
      @Test
      void hasNoBroker(@Autowired(required = false) EmbeddedKafkaBroker own) {
        assertThat(own).isNull();
      }
    }
  }

  @AfterAll
  static void sharedOneBrokerUntilTheContextWasDirty() {
    assertThat(BROKERS).hasSize(3);
    assertThat(BROKERS.get(1)).isSameAs(BROKERS.get(0)).isNotSameAs(BROKERS.get(2));
  }
}
