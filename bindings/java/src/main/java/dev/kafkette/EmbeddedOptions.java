package dev.kafkette;

import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Arrays;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.AppInfoParser;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.util.ClassUtils;

/** The options of a cluster that behaves like the embedded broker of the user's Spring Kafka. */
record EmbeddedOptions(EmbeddedKafkette test, UnaryOperator<String> placeholders) {
  static final int ZOOKEEPER_TIMEOUT_MS = 18_000;

  /** The default of "kraft" is true in Spring Kafka 3.1, and version 4 removed the element. */
  boolean usesZooKeeper() {
    var kraft = ClassUtils.getMethodIfAvailable(EmbeddedKafka.class, "kraft");
    return !test.kraft() && kraft != null && kraft.getDefaultValue().equals(false);
  }

  String[] topics() {
    return Arrays.stream(test.topics()).map(placeholders).toArray(String[]::new);
  }

  ClusterOptions toClusterOptions() {
    if (test.zookeeperPort() != 0
        || test.zkConnectionTimeout() != ZOOKEEPER_TIMEOUT_MS
        || test.zkSessionTimeout() != ZOOKEEPER_TIMEOUT_MS) {
      Engine.warn("zookeeperPort and the zk timeouts have no effect: there is no ZooKeeper server");
    }

    Properties settings = readSettings();
    ClusterOptions options = defaults().firstBrokerId(takeBrokerId(settings));
    for (String name : settings.stringPropertyNames()) {
      options = options.property(name, settings.getProperty(name).strip());
    }

    var topic = new TopicOptions().partitions(test.partitions()).replicationFactor(test.count());
    for (String name : topics()) {
      options = options.topic(name, topic);
    }

    return withPorts(ListenerSettings.translate(options));
  }

  /** Spring's defaults, and Kafka's where an application could notice the fixture's own. */
  private ClusterOptions defaults() {
    ClusterOptions options =
        new ClusterOptions()
            .brokers(test.count())
            .property("num.partitions", test.partitions())
            .property("group.min.session.timeout.ms", 6000)
            .property("offsets.topic.num.partitions", usesZooKeeper() ? 5 : 50)
            .property("offsets.topic.replication.factor", usesZooKeeper() ? 1 : test.count())
            .property("replica.lag.time.max.ms", 30_000)
            .property("transaction.abort.timed.out.transaction.cleanup.interval.ms", 10_000)
            .property("transaction.state.log.num.partitions", 50);

    // Spring's broker has the release of the clients. From Kafka 4, it enables preview features.
    if (ClassUtils.hasMethod(EmbeddedKafka.class, "kraft")) {
      options = options.protocol(AppInfoParser.getVersion().replaceFirst("-.*", ""));
    }

    if (!usesZooKeeper()) {
      return options;
    }
    return options
        .property("kafkette.zookeeper.mode", true)
        .property("controlled.shutdown.enable", test.controlledShutdown())
        .property("default.replication.factor", test.count())
        .property("log.segment.delete.delay.ms", 1000);
  }

  private Properties readSettings() {
    Properties settings = new Properties();
    String location = placeholders.apply(test.brokerPropertiesLocation());
    try {
      if (!location.isBlank()) {
        try (var file = new DefaultResourceLoader().getResource(location).getInputStream()) {
          settings.load(file);
        }
        settings.replaceAll((name, value) -> placeholders.apply((String) value));
      }

      for (String line : test.brokerProperties()) {
        settings.load(new StringReader(placeholders.apply(line)));
      }
    } catch (IOException e) {
      throw new KafketteException("CONFIG", "Cannot read brokerPropertiesLocation: " + e, e);
    }
    return settings;
  }

  private static int takeBrokerId(Properties settings) {
    String id = settings.getProperty("node.id", settings.getProperty("broker.id", "0")).strip();
    if (!id.matches("\\d{1,9}")) {
      throw new KafketteException("CONFIG", "The broker ID must be 0 or more, not \"" + id + "\"");
    }

    settings.remove("node.id");
    settings.remove("broker.id");
    return Integer.parseInt(id);
  }

  /** A port in "listeners" takes precedence, as in Spring. */
  private ClusterOptions withPorts(ClusterOptions options) {
    int[] ports = Arrays.equals(test.ports(), new int[1]) ? new int[test.count()] : test.ports();
    if (ports.length != test.count()) {
      throw new KafketteException(
          "CONFIG",
          "ports must have one port for each of %d brokers, not %s"
              .formatted(test.count(), Arrays.toString(ports)));
    }

    if (options.values.get("port") instanceof Integer first) {
      ports = IntStream.range(first, first + test.count()).toArray();
    }
    if (Arrays.stream(ports).allMatch(port -> port == 0)) {
      return options;
    }

    int[] consecutive = IntStream.range(ports[0], ports[0] + ports.length).toArray();
    boolean isSupported = ports[0] != 0 && Arrays.equals(ports, consecutive);
    String list = Arrays.toString(ports);
    if (usesZooKeeper() && !isSupported) {
      throw new KafketteException("CONFIG", "ports must be consecutive or all 0, not " + list);
    }

    // Spring ignores the ports in KRaft mode, so its cached contexts can all name the same ones.
    if (!usesZooKeeper() && !(isSupported && Arrays.stream(ports).allMatch(this::isFree))) {
      Engine.warn("The brokers use free ports, because " + list + " are taken or not consecutive");
      return options.with("port", 0);
    }
    return options.with("port", ports[0]);
  }

  private boolean isFree(int port) {
    try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
