import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.connect.mirror.*;

/**
 * Prints a JSON array with what Apache Kafka's MirrorMaker client finds on each target cluster.
 * Arguments: SOURCE_ALIAS GROUP BOOTSTRAP_SERVERS...
 */
public class RemoteClusterReader {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  public static void main(String[] args) throws Exception {
    var views = new ArrayList<Object>();
    for (int index = 2; index < args.length; index++) views.add(view(args[index], args[0], args[1]));
    System.out.println(new ObjectMapper().writeValueAsString(views));
  }

  static Map<String, Object> view(String servers, String source, String group) throws Exception {
    Map<String, Object> properties = Map.of("bootstrap.servers", servers);
    var offsets = new TreeMap<String, Object>();
    RemoteClusterUtils.translateOffsets(properties, source, group, TIMEOUT)
        .forEach((partition, found) ->
            offsets.put(partition.toString(), List.of(found.offset(), found.metadata())));
    return Map.of(
        "offsets", offsets,
        "hops", RemoteClusterUtils.replicationHops(properties, source),
        "upstreamClusters", new TreeSet<>(RemoteClusterUtils.upstreamClusters(properties)),
        "heartbeatTopics", new TreeSet<>(RemoteClusterUtils.heartbeatTopics(properties)),
        "checkpointTopics", new TreeSet<>(RemoteClusterUtils.checkpointTopics(properties)),
        "heartbeat", firstHeartbeat(properties, source + ".heartbeats"));
  }

  static Map<String, Object> firstHeartbeat(Map<String, Object> properties, String topic) {
    var bytes = new ByteArrayDeserializer();
    var consumer = new KafkaConsumer<>(properties, bytes, bytes);
    try {
      var partitions = List.of(new TopicPartition(topic, 0));
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      var heartbeat = Heartbeat.deserializeRecord(consumer.poll(TIMEOUT).iterator().next());
      return Map.of(
          "source", heartbeat.sourceClusterAlias(),
          "target", heartbeat.targetClusterAlias(),
          "timestampMs", heartbeat.timestamp());
    } finally {
      consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
  }
}
