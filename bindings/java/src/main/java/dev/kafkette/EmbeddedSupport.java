package dev.kafkette;

import dev.kafkette.TestCluster.Config;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.util.ReflectionTestUtils;

/** Connects {@link EmbeddedKafkette} to spring-kafka-test, which is an optional dependency. */
final class EmbeddedSupport {
  static final String BROKER_TYPE = "org.springframework.kafka.test.EmbeddedKafkaBroker";

  /** The class must have the annotation. Call this before {@link EmbeddedBroker} is loaded. */
  static Config configOf(Class<?> type) {
    requireInterface();
    if (AnnotatedElementUtils.hasAnnotation(type, KafketteTest.class)
        || AnnotatedElementUtils.hasAnnotation(type, EmbeddedKafka.class)) {
      throw new KafketteException(
          "CONFIG",
          type.getName()
              + " has or inherits @EmbeddedKafka or @KafketteTest as well as @EmbeddedKafkette."
              + " Each starts a cluster, so keep only one");
    }

    var test = AnnotatedElementUtils.findMergedAnnotation(type, EmbeddedKafkette.class);
    return new Config(null, false, test);
  }

  /** Makes EmbeddedKafkaCondition.getBroker return the broker, until the result is run. */
  static Runnable publish(Object broker) {
    // Spring has no setter.
    ThreadLocal<Object> current =
        Json.cast(ReflectionTestUtils.getField(EmbeddedKafkaCondition.class, "BROKERS"));
    Object previous = current.get();

    current.set(broker);
    return () -> current.set(previous);
  }

  private static void requireInterface() {
    String found;
    try {
      if (Class.forName(BROKER_TYPE, false, EmbeddedSupport.class.getClassLoader()).isInterface()) {
        return;
      }
      found = "has an older version, in which EmbeddedKafkaBroker is a class";
    } catch (ClassNotFoundException e) {
      found = "does not have it";
    }

    throw new KafketteException(
        "CONFIG",
        "@EmbeddedKafkette needs spring-kafka-test 3.1 or newer (Spring Boot 3.2), but the class"
            + (" path " + found + ". Add that dependency, or use @KafketteTest(reset = false)"));
  }
}
