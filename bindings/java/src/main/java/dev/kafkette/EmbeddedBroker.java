package dev.kafkette;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.util.Assert;

/** Spring Kafka's view of a running cluster. It throws the exception types of Spring's brokers. */
final class EmbeddedBroker implements EmbeddedKafkaBroker {
  final Kafkette kafka;
  private final EmbeddedOptions options;
  private final Set<String> topics = ConcurrentHashMap.newKeySet();
  private volatile int adminTimeoutSeconds;

  /** Starts the cluster, and sets the system properties. */
  EmbeddedBroker(EmbeddedOptions options) {
    this.options = options;
    kafka = Kafkette.start(options.toClusterOptions(), List.of("--embedded-kafka"));
    topics.addAll(List.of(options.topics()));
    adminTimeoutSeconds = options.test().adminTimeout();

    String property = options.test().bootstrapServersProperty();
    brokerListProperty(property.isBlank() ? "spring.kafka.bootstrap-servers" : property);
    brokerListProperty(SPRING_EMBEDDED_KAFKA_BROKERS);
    if (options.usesZooKeeper()) {
      // Nothing listens there, but a placeholder without a value would stop the application.
      System.setProperty("spring.embedded.zookeeper.connect", LOOPBACK + ":0");
    }
  }

  @Override
  public String getBrokersAsString() {
    String servers = kafka.bootstrapServers();
    return options.usesZooKeeper() ? servers : servers.replace(LOOPBACK, "localhost");
  }

  @Override
  public Set<String> getTopics() {
    return new HashSet<>(topics);
  }

  @Override
  public int getPartitionsPerTopic() {
    return options.test().partitions();
  }

  @Override
  public void destroy() {
    kafka.close();
  }

  @Override
  public EmbeddedKafkaBroker kafkaPorts(int... ports) {
    Engine.warn("kafkaPorts has no effect on running brokers; use the element ports");
    return this;
  }

  @Override
  public EmbeddedKafkaBroker brokerProperties(Map<String, String> properties) {
    Engine.warn("brokerProperties has no effect on running brokers; use the element of that name");
    return this;
  }

  @Override
  public EmbeddedKafkaBroker brokerListProperty(String name) {
    System.setProperty(name, getBrokersAsString());
    return this;
  }

  @Override
  public EmbeddedKafkaBroker adminTimeout(int seconds) {
    adminTimeoutSeconds = seconds;
    return this;
  }

  @Override
  public void addTopics(String... names) {
    throwFirst(addTopicsWithResults(names));
  }

  @Override
  public void addTopics(NewTopic... added) {
    throwFirst(addTopicsWithResults(added));
  }

  @Override
  public Map<String, Exception> addTopicsWithResults(String... names) {
    topics.addAll(List.of(names));

    short replicas = (short) options.test().count();
    return create(
        Arrays.stream(names)
            .distinct()
            .map(name -> new NewTopic(name, getPartitionsPerTopic(), replicas))
            .toList());
  }

  @Override
  public Map<String, Exception> addTopicsWithResults(NewTopic... added) {
    for (NewTopic topic : added) {
      Assert.isTrue(topics.add(topic.name()), "Topic " + topic.name() + " already exists");
      Assert.isTrue(
          topic.replicationFactor() <= options.test().count(),
          "Topic " + topic.name() + " has more replicas than there are brokers; raise count");
    }

    return create(List.of(added));
  }

  /** Maps the name of each topic to its error, or to null. */
  private Map<String, Exception> create(List<NewTopic> added) {
    Admin admin = Admin.create(kafka.clientConfig());
    try {
      Map<String, Exception> errors = new HashMap<>();
      admin.createTopics(added).values().forEach((name, done) -> errors.put(name, errorOf(done)));
      return errors;
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  private Exception errorOf(Future<?> response) {
    try {
      response.get(adminTimeoutSeconds, SECONDS);
      return null;
    } catch (ExecutionException | TimeoutException e) {
      return e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return e;
    }
  }

  private static void throwFirst(Map<String, Exception> errors) {
    var first = errors.values().stream().filter(Objects::nonNull).findFirst();
    if (first.isPresent()) {
      throw new KafkaException(first.get());
    }
  }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer) {
    consumeFromAllEmbeddedTopics(consumer, false);
  }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd) {
    consumeFromEmbeddedTopics(consumer, seekToEnd, topics.toArray(String[]::new));
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, String topic) {
    consumeFromEmbeddedTopics(consumer, false, topic);
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, boolean seekToEnd, String topic) {
    consumeFromEmbeddedTopics(consumer, seekToEnd, topic);
  }

  @Override
  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, String... names) {
    consumeFromEmbeddedTopics(consumer, false, names);
  }

  @Override
  public void consumeFromEmbeddedTopics(
      Consumer<?, ?> consumer, boolean seekToEnd, String... names) {
    // Spring's method needs only the names of the topics, so this broker never starts.
    new EmbeddedKafkaKraftBroker(1, 1, topics.toArray(String[]::new))
        .consumeFromEmbeddedTopics(consumer, seekToEnd, names);
  }
}
