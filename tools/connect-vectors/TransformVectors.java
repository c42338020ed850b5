import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;

/** Applies every configuration in transforms.txt to the records, and writes the results. */
final class TransformVectors {
    private static final String PACKAGE = "org.apache.kafka.connect.transforms.";

    private final Encoder encoder = new Encoder();
    private final Map<String, SinkRecord> records = Records.all();

    static void write(Path cases, Path out) throws Exception {
        Map<String, TransformVectors> files = new LinkedHashMap<>();
        Map<String, ArrayNode> results = new LinkedHashMap<>();
        for (String line : Files.readAllLines(cases)) {
            if (line.isBlank() || line.startsWith("#")) continue;
            String name = line.split(" ")[0];
            String file = name.replaceAll("\\$.*", "").replaceAll("^predicates\\..*", "predicates");
            TransformVectors vectors = files.computeIfAbsent(file, key -> new TransformVectors());
            results.computeIfAbsent(file, key -> Encoder.JSON.arrayNode()).add(vectors.run(name, Main.settings(line.substring(name.length()).trim())));
        }
        for (String file : files.keySet()) {
            ObjectNode all = Encoder.JSON.objectNode();
            ObjectNode inputs = Encoder.JSON.objectNode();
            TransformVectors vectors = files.get(file);
            vectors.records.forEach((name, record) -> inputs.set(name, vectors.encoder.record(record, null)));
            all.set("records", inputs);
            all.set("cases", results.get(file));
            all.set("schemas", vectors.encoder.schemas());
            String kebab = file.replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase();
            Files.writeString(out.resolve(kebab + ".json"), Encoder.lines(all));
        }
    }

    private ObjectNode run(String name, Map<String, String> settings) throws Exception {
        ObjectNode node = Encoder.JSON.objectNode().put("className", PACKAGE + name);
        ObjectNode config = node.putObject("config");
        settings.forEach(config::put);
        Object plugin = Class.forName(PACKAGE + name).getDeclaredConstructor().newInstance();
        try {
            if (plugin instanceof Predicate<?> predicate) predicate.configure(settings);
            else ((Transformation<?>) plugin).configure(settings);
        } catch (RuntimeException error) {
            node.setAll(encoder.error(error));
            return node;
        }
        ObjectNode results = node.putObject("results");
        records.forEach((record, input) -> results.set(record, result(plugin, input)));
        return node;
    }

    @SuppressWarnings("unchecked")
    private JsonNode result(Object plugin, SinkRecord input) {
        try {
            if (plugin instanceof Predicate<?> predicate) {
                return Encoder.JSON.booleanNode(((Predicate<SinkRecord>) predicate).test(input));
            }
            SinkRecord output = ((Transformation<SinkRecord>) plugin).apply(input);
            return output == null ? Encoder.JSON.nullNode() : encoder.record(output, input);
        } catch (RuntimeException error) {
            return encoder.error(error);
        }
    }
}
