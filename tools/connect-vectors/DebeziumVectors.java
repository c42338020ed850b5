import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Transformation;

/** Runs the cases of debezium.txt for the Debezium release that is on the class path. */
public final class DebeziumVectors {
    private final Encoder encoder = new Encoder();
    private final Map<String, SourceRecord> records;
    private final String prefix;
    private final ObjectNode inputs = Encoder.JSON.objectNode();

    private DebeziumVectors(boolean isMongo) throws Exception {
        records = isMongo ? DocumentEvents.all() : ChangeEvents.all();
        prefix = isMongo ? "io.debezium.connector.mongodb.transforms." : "io.debezium.transforms.";
    }

    /** The arguments are the release and the output directory. */
    public static void main(String[] parameters) throws Exception {
        DebeziumVectors vectors = new DebeziumVectors(parameters[0].equals("3.6.1"));
        ArrayNode cases = Encoder.JSON.arrayNode();
        String[] section = null;
        for (String line : Files.readAllLines(Path.of("debezium.txt"))) {
            if (line.isBlank() || line.startsWith("#")) continue;
            if (line.startsWith("@ ")) section = line.split(" ");
            else if (section[1].equals(parameters[0])) cases.add(vectors.run(section[2], section[3], Main.settings(line)));
        }
        ObjectNode all = Encoder.JSON.objectNode();
        all.set("records", vectors.inputs);
        all.set("cases", cases);
        all.set("schemas", vectors.encoder.schemas());
        Files.writeString(Path.of(parameters[1], "transforms", "debezium-" + parameters[0] + ".json"), Encoder.lines(all));
    }

    private ObjectNode run(String name, String recordPattern, Map<String, String> settings) throws Exception {
        String className = prefix + name;
        ObjectNode node = Encoder.JSON.objectNode().put("className", className);
        settings.forEach(node.putObject("config")::put);
        try {
            create(className, settings);
        } catch (RuntimeException error) {
            return node.setAll(encoder.error(error));
        }
        ObjectNode results = node.putObject("results");
        for (var entry : records.entrySet()) {
            if (!entry.getKey().matches(recordPattern)) continue;
            inputs.set(entry.getKey(), encoder.record(entry.getValue(), null));
            // Debezium's schema caches make a result depend on earlier records, so each gets a new instance.
            results.set(entry.getKey(), result(create(className, settings), entry.getValue()));
        }
        return node;
    }

    @SuppressWarnings("unchecked")
    private static Transformation<SourceRecord> create(String className, Map<String, String> settings) throws Exception {
        var transform = (Transformation<SourceRecord>) Class.forName(className).getDeclaredConstructor().newInstance();
        transform.configure(settings);
        return transform;
    }

    private JsonNode result(Transformation<SourceRecord> transform, SourceRecord input) {
        // Debezium adds headers to its input.
        SourceRecord copy = input.newRecord(input.topic(), input.kafkaPartition(), input.keySchema(), input.key(),
            input.valueSchema(), input.value(), input.timestamp(), input.headers().duplicate());
        try {
            SourceRecord output = transform.apply(copy);
            return output == null ? Encoder.JSON.nullNode() : encoder.record(output, input);
        } catch (RuntimeException error) {
            return encoder.error(error);
        }
    }
}
