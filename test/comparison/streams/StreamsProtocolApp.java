import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListStreamsGroupOffsetsSpec;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment.TaskIds;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/**
 * Runs instances of a word count with group.protocol=streams, and Kafka's Admin. The arguments are
 * the bootstrap servers and a state directory. Each input line is a command, and each output line
 * is its result in JSON.
 */
public class StreamsProtocolApp {
    private static final String GROUP = "count";
    private static final TopicPartition FIRST = new TopicPartition("lines", 0);
    private static final Map<String, KafkaStreams> INSTANCES = new HashMap<>();

    public static void main(String[] arguments) throws Exception {
        ObjectMapper json = new ObjectMapper();
        Admin admin = Admin.create(Map.of("bootstrap.servers", arguments[0]));
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Object result;
            try {
                result = run(admin, arguments, line.split(" "));
            } catch (ExecutionException error) {
                result = error.getCause().getClass().getSimpleName();
            }
            System.out.println(json.writeValueAsString(result));
        }
        Runtime.getRuntime().halt(0);
    }

    private static Object run(Admin admin, String[] arguments, String[] words) throws Exception {
        switch (words[0]) {
            case "start" -> start(arguments[0], arguments[1], words[1], words.length > 2);
            case "stop" -> INSTANCES.remove(words[1]).close();
            case "hosts" -> {
                return INSTANCES.get(words[1]).streamsMetadataForStore("counts").stream()
                    .map(metadata -> metadata.host()).sorted().toList();
            }
            case "describe" -> {
                return describe(admin);
            }
            case "offsets" -> {
                Map<String, Long> offsets = new TreeMap<>();
                admin.listStreamsGroupOffsets(Map.of(GROUP, new ListStreamsGroupOffsetsSpec()))
                    .partitionsToOffsetAndMetadata(GROUP).get()
                    .forEach((partition, offset) -> offsets.put(partition.toString(), offset.offset()));
                return offsets;
            }
            case "alter-offset" ->
                admin.alterStreamsGroupOffsets(GROUP, Map.of(FIRST, new OffsetAndMetadata(1))).all().get();
            case "delete-offset" -> admin.deleteStreamsGroupOffsets(GROUP, Set.of(FIRST)).all().get();
            case "delete" -> admin.deleteStreamsGroups(List.of(GROUP)).all().get();
            default -> throw new IllegalArgumentException("Unknown command " + words[0]);
        }
        return "ok";
    }

    private static Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("lines")
            .flatMapValues(line -> List.of(line.split(" ")))
            .groupBy((key, word) -> word, Grouped.as("words"))
            .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
            .toStream()
            .mapValues(count -> count.toString())
            .to("counts");
        return builder.build();
    }

    private static void start(String servers, String stateDir, String name, boolean isStatic) {
        Map<String, Object> configs = new HashMap<>(Map.of(
            "bootstrap.servers", servers,
            "application.id", GROUP,
            "group.protocol", "streams",
            "processing.guarantee", "exactly_once_v2",
            "application.server", name + ":8080",
            "state.dir", stateDir + "/" + name,
            "statestore.cache.max.bytes", 0,
            "default.key.serde", Serdes.StringSerde.class,
            "default.value.serde", Serdes.StringSerde.class));
        if (isStatic) {
            configs.put("group.instance.id", name);
        }
        KafkaStreams streams = new KafkaStreams(topology(), new StreamsConfig(configs));
        INSTANCES.put(name, streams);
        streams.start();
    }

    /** The state, and each instance's active and standby tasks. */
    private static Object describe(Admin admin) throws Exception {
        var group = admin.describeStreamsGroups(List.of(GROUP)).all().get().get(GROUP);
        Map<String, Object> members = new TreeMap<>();
        for (var member : group.members()) {
            members.put(member.userEndpoint().orElseThrow().host(), Map.of(
                "active", names(member.assignment().activeTasks()),
                "standby", names(member.assignment().standbyTasks())));
        }
        return Map.of("state", group.groupState().toString(), "members", members);
    }

    private static List<String> names(List<TaskIds> tasks) {
        return tasks.stream()
            .flatMap(ids -> ids.partitions().stream().map(partition -> ids.subtopologyId() + "_" + partition))
            .toList();
    }
}
