package dev.kafkette;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.core.annotation.AliasFor;
import org.springframework.test.context.aot.DisabledInAotMode;

/**
 * Replaces Spring Kafka's {@code @EmbeddedKafka}, with the same elements. The cluster is not reset
 * between tests. It is available as an {@code EmbeddedKafkaBroker} and as a {@link Kafkette}: both
 * are beans in a Spring test, and parameters in any other. Requires spring-kafka-test 3.1 or newer.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(KafketteExtension.class)
@DisabledInAotMode
public @interface EmbeddedKafkette {
  /** Another name for {@link #count}. */
  @AliasFor("count")
  int value() default 1;

  /** The number of brokers. Their IDs start at 0. */
  @AliasFor("value")
  int count() default 1;

  /** Sets controlled.shutdown.enable in ZooKeeper mode. In KRaft mode, that setting is true. */
  boolean controlledShutdown() default false;

  /** One port for each broker, in consecutive order. Zeros select free ports. */
  int[] ports() default {0};

  /** The partition count of {@link #topics}, and the default of num.partitions. */
  int partitions() default 2;

  /** Topics to create, with a replica on each broker. A Spring test can use placeholders. */
  String[] topics() default {};

  /** Broker configs, as lines of a properties file. A Spring test can use placeholders. */
  String[] brokerProperties() default {};

  /** A Spring resource with more broker configs. {@link #brokerProperties} takes precedence. */
  String brokerPropertiesLocation() default "";

  /** A system property that gets the brokers' addresses, as spring.embedded.kafka.brokers does. */
  String bootstrapServersProperty() default "spring.kafka.bootstrap-servers";

  /** The seconds that the broker's addTopics methods wait for a response. */
  int adminTimeout() default 10;

  /** Selects KRaft mode on Spring Kafka 3.2 and 3.3. Other versions always run in that mode. */
  boolean kraft() default false;

  /** There is no ZooKeeper server, so another value causes a warning. */
  int zookeeperPort() default 0;

  /** There is no ZooKeeper server, so another value causes a warning. */
  int zkConnectionTimeout() default EmbeddedOptions.ZOOKEEPER_TIMEOUT_MS;

  /** There is no ZooKeeper server, so another value causes a warning. */
  int zkSessionTimeout() default EmbeddedOptions.ZOOKEEPER_TIMEOUT_MS;
}
