package dev.kafkette;

import dev.kafkette.TestCluster.Config;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Gives each application context its own cluster. The listeners of a cached context stay in their
 * groups, so on a shared cluster they would take partitions from the context under test.
 */
final class SpringCustomizerFactory implements ContextCustomizerFactory {
  static final String BEAN = "kafketteTestCluster";

  /** The settings of each client would override the common one. */
  private static final List<String> BOOTSTRAP_PROPERTIES =
      List.of(
          "kafkette.bootstrap-servers",
          "spring.kafka.bootstrap-servers",
          "spring.kafka.admin.bootstrap-servers",
          "spring.kafka.consumer.bootstrap-servers",
          "spring.kafka.producer.bootstrap-servers",
          "spring.kafka.streams.bootstrap-servers",
          "spring.cloud.stream.kafka.binder.brokers",
          "spring.cloud.stream.kafka.streams.binder.brokers",
          "spring.embedded.kafka.brokers",
          "KAFKA_BOOTSTRAP_SERVERS");

  @Override
  public ContextCustomizer createContextCustomizer(
      Class<?> type, List<ContextConfigurationAttributes> attributes) {
    // For a nested class, the recursion below finds the annotation of the enclosing one.
    if (AnnotatedElementUtils.hasAnnotation(type, EmbeddedKafkette.class)) {
      return new Customizer(EmbeddedSupport.configOf(type), null);
    }

    KafketteTest test = TestContextAnnotationUtils.findMergedAnnotation(type, KafketteTest.class);
    if (test != null) {
      return new Customizer(Config.of(test), null);
    }
    List<KafketteExtension> found = new ArrayList<>();
    ReflectionUtils.doWithFields(
        type,
        field -> {
          field.setAccessible(true);
          found.add((KafketteExtension) field.get(null));
        },
        field ->
            Modifier.isStatic(field.getModifiers())
                && field.getType().getName().equals("dev.kafkette.KafketteExtension"));
    if (!found.isEmpty()) {
      return new Customizer(found.get(0).config, found.get(0));
    }
    boolean isNested = TestContextAnnotationUtils.searchEnclosingClass(type);
    return isNested ? createContextCustomizer(type.getEnclosingClass(), attributes) : null;
  }

  /** Part of the key of Spring's context cache. */
  private record Customizer(Config config, KafketteExtension extension)
      implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration merged) {
      ApplicationContext parent = merged.getParentApplicationContext();
      boolean isInherited = parent != null && parent.containsBean(BEAN);
      TestCluster cluster =
          isInherited
              ? (TestCluster) parent.getBean(BEAN)
              : new TestCluster(config, context.getEnvironment()::resolvePlaceholders);
      if (!isInherited) {
        var beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
        beans.registerSingleton(BEAN, cluster);
        beans.registerSingleton("kafkette", cluster.kafka);
        if (cluster.broker != null) {
          beans.registerSingleton("embeddedKafka", cluster.broker);
        }
        // Beans are destroyed in reverse order, so the application's clients close first.
        beans.registerDisposableBean(BEAN, disposer(context, cluster, merged.getTestClass()));
      }
      if (extension != null) {
        // A @DynamicPropertySource may call cluster() while the context is loading.
        extension.current.put(Thread.currentThread(), () -> cluster.kafka);
      }
      // Like Spring's, the embedded broker sets only system properties, which a test can override.
      if (config.embedded() == null) {
        context
            .getEnvironment()
            .getPropertySources()
            .addFirst(new MapPropertySource("kafkette", properties(cluster.kafka)));
      }
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Customizer that && config.equals(that.config);
    }

    @Override
    public int hashCode() {
      return config.hashCode();
    }
  }

  /** A context that fails to load destroys its beans before JUnit sees the exception. */
  private static DisposableBean disposer(
      ConfigurableApplicationContext context, TestCluster cluster, Class<?> testClass) {
    AtomicBoolean isLoaded = new AtomicBoolean();
    context.addApplicationListener(
        event -> {
          if (event instanceof ContextRefreshedEvent && event.getSource() == context) {
            isLoaded.set(true);
          }
        });

    return () -> {
      if (!isLoaded.get()) {
        System.err.println(cluster.kafka.diagnosisText(Map.of("test", testClass.getName())));
      }
      cluster.close();
    };
  }

  private static Map<String, Object> properties(Kafkette kafka) {
    Map<String, Object> properties = new HashMap<>();
    BOOTSTRAP_PROPERTIES.forEach(name -> properties.put(name, kafka.bootstrapServers()));
    kafka
        .clientConfig()
        .forEach(
            (name, value) -> {
              if (name.matches("(security|ssl|sasl)\\..*")) {
                properties.put("spring.kafka.properties." + name, value);
              }
            });
    properties.put(
        "spring.kafka.properties.schema.registry.url", kafka.engine.address("schemaRegistryUrl"));
    properties.put("kafkette.schema-registry-url", kafka.engine.address("schemaRegistryUrl"));
    properties.put("kafkette.connect-url", kafka.engine.address("connectUrl"));
    properties.values().removeIf(Objects::isNull);
    return properties;
  }
}
