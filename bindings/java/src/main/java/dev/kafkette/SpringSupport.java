package dev.kafkette;

import dev.kafkette.TestCluster.Config;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.springframework.context.ApplicationContext;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.springframework.util.ClassUtils;

/** The part of the extension that is loaded only for Spring tests. */
final class SpringSupport {
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(5);

  static boolean resolves(ParameterContext parameter, ExtensionContext context) {
    return new SpringExtension().supportsParameter(parameter, context);
  }

  static boolean hasCluster(ExtensionContext context) {
    return SpringExtension.getApplicationContext(context)
        .containsBean(SpringCustomizerFactory.BEAN);
  }

  /** Returns the cluster of the test's application context. */
  static TestCluster clusterOf(ExtensionContext context, Config registered) {
    ApplicationContext application = SpringExtension.getApplicationContext(context);
    String bean = SpringCustomizerFactory.BEAN;
    if (!application.containsBean(bean)
        || !(application.getBean(bean) instanceof TestCluster cluster)
        || registered != null && !registered.equals(cluster.config)) {
      throw new KafketteException(
          "CONFIG",
          "A Spring test needs either @KafketteTest or one KafketteExtension in a static field");
    }
    synchronized (cluster) {
      // Spring 7 stops the listeners of a cached context until another class uses it.
      if (cluster.broker == null
          && cluster.testClasses.add(context.getRequiredTestClass())
          && ClassUtils.isPresent("org.springframework.kafka.core.KafkaAdmin", null)) {
        awaitListeners(application, cluster.kafka);
        if (cluster.testClasses.size() == 1) {
          cluster.afterReset = topicRestorer(application, cluster.kafka);
        }
      }
    }
    return cluster;
  }

  /** A reset keeps only the topics of listeners that have joined their groups. */
  private static void awaitListeners(ApplicationContext application, Kafkette kafka) {
    long deadline = System.nanoTime() + JOIN_TIMEOUT.toNanos();
    for (var registry : application.getBeansOfType(KafkaListenerEndpointRegistry.class).values()) {
      for (var listener : registry.getAllListenerContainers()) {
        Duration left = Duration.ofNanos(deadline - System.nanoTime());
        boolean subscribes = listener.getContainerProperties().getTopicPartitions() == null;
        if (listener.isRunning() && subscribes && left.toMillis() > 0) {
          try {
            kafka.until(left).groupStable(listener.getGroupId());
          } catch (KafketteException e) {
            // The test may expect the listener to fail, for example to authenticate.
            System.err.println("Kafkette: a listener has not joined its group: " + e.getMessage());
          }
        }
      }
    }
  }

  /** A reset deletes the topics of NewTopic beans, unless a listener subscribes to them. */
  private static Runnable topicRestorer(ApplicationContext application, Kafkette kafka) {
    List<String> initial = Json.cast(kafka.request("GET", "/topics", Map.of()));
    return () -> {
      if (!((List<?>) kafka.request("GET", "/topics", Map.of())).containsAll(initial)) {
        application.getBeansOfType(KafkaAdmin.class).values().forEach(KafkaAdmin::initialize);
      }
    };
  }
}
