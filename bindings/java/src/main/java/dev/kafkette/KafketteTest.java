package dev.kafkette;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives the tests of a class a cluster, as a {@link Kafkette} parameter, and resets it after each.
 * In a Spring test, it also sets Spring Boot's Kafka properties and adds the cluster as a bean.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(KafketteExtension.class)
public @interface KafketteTest {
  /** The number of brokers. */
  int brokers() default 1;

  /** Topics that every reset restores. */
  String[] topics() default {};

  /** Sets num.partitions, which applies to the topics and to auto-created ones. */
  int partitions() default 1;

  /** Broker configs, as "name=value". */
  String[] properties() default {};

  /** Starts a schema registry. */
  boolean registry() default false;

  /** The number of Connect workers. */
  int connect() default 0;

  /** The Kafka release that the brokers run as, such as "3.9". Empty selects the default. */
  String protocol() default "";

  /** Serves the dashboard at {@link Kafkette#dashboardUrl}. */
  boolean dashboard() default false;

  /** Keeps an HTML trace of each failed test. */
  boolean trace() default false;

  /** Any options of {@code startCluster}, as a JSON object. The other elements add to them. */
  String options() default "{}";

  /** With false, the tests of the class keep each other's records and topics. */
  boolean reset() default true;
}
