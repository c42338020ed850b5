import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/** Writes what a client sees of the cluster to a file, for a comparison of the two annotations. */
abstract class Descriptions {
  @Test
  void describesTheCluster(EmbeddedKafkaBroker broker) throws Exception {
    var lines = new TreeSet<String>();
    lines.add("hosts=" + broker.getBrokersAsString().replaceAll(":\\d+", ""));

    try (var admin = Admin.create(Map.of("bootstrap.servers", broker.getBrokersAsString()))) {
      // Apache Kafka's brokers learn the metadata after Spring has returned.
      await()
          .ignoreExceptions()
          .until(() -> admin.describeTopics(broker.getTopics()).allTopicNames().get() != null);

      admin.describeCluster().nodes().get().forEach(node -> lines.add("node." + node.id() + "=up"));
      for (var topic : admin.describeTopics(broker.getTopics()).allTopicNames().get().values()) {
        var replicas = topic.partitions().stream().map(each -> each.replicas().size()).toList();
        lines.add("topic." + topic.name() + "=" + replicas);
      }

      var resource = new ConfigResource(ConfigResource.Type.BROKER, "0");
      for (var entry : admin.describeConfigs(List.of(resource)).all().get().get(resource).entries()) {
        lines.add(entry.name() + "=" + entry.value());
      }
    }

    Path directory = Files.createDirectories(Path.of("described", getClass().getPackageName()));
    Files.write(directory.resolve(getClass().getSimpleName()), lines);
  }
}
