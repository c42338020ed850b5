package dev.kafkette;

import dev.kafkette.TestCluster.Config;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.springframework.context.ApplicationContext;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.listener.MessageListenerContainer;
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

  /**
   * An application creates its producers on first use, and a test may start one of its listeners.
   * Both outlive that test.
   */
  static Supplier<Map<String, ?>> servicesOf(ExtensionContext context) {
    ApplicationContext application = SpringExtension.getApplicationContext(context);
    boolean hasListeners = ClassUtils.isPresent("org.springframework.kafka.core.KafkaAdmin", null);
    return () ->
        Map.of("consumersOnly", true, "keep", hasListeners ? listenerIds(application) : List.of());
  }

  private static List<String> listenerIds(ApplicationContext application) {
    var listeners =
        new ArrayList<>(application.getBeansOfType(MessageListenerContainer.class).values());
    for (var registry : application.getBeansOfType(KafkaListenerEndpointRegistry.class).values()) {
      listeners.addAll(registry.getAllListenerContainers());
    }
    // The metrics are grouped by client ID.
    return listeners.stream().flatMap(each -> each.metrics().keySet().stream()).toList();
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
