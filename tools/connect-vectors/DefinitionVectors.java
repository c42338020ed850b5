import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.runtime.AbstractHerder;

/** Records the config definitions of the built-in plugins, as the REST API reports them. */
final class DefinitionVectors {
    private static final List<String> OTHERS = List.of("json.JsonConverter", "storage.StringConverter",
        "storage.SimpleHeaderConverter", "converters.ByteArrayConverter", "converters.BooleanConverter",
        "converters.ShortConverter", "converters.IntegerConverter", "converters.LongConverter",
        "converters.FloatConverter", "converters.DoubleConverter", "file.FileStreamSourceConnector",
        "file.FileStreamSinkConnector");

    /** `transforms` holds the cases, which name every transform and predicate. */
    static void write(Path transforms, Path out) throws Exception {
        Stream<String> named = Files.readAllLines(transforms).stream()
            .filter(line -> !line.startsWith("#") && !line.isBlank())
            .map(line -> "transforms." + line.split(" ")[0]).distinct();
        ObjectNode all = Encoder.JSON.objectNode();
        for (String name : Stream.concat(named, OTHERS.stream()).toList()) {
            Object plugin = Class.forName("org.apache.kafka.connect." + name).getDeclaredConstructor().newInstance();
            ConfigDef def = (ConfigDef) plugin.getClass().getMethod("config").invoke(plugin);
            ArrayNode keys = all.putArray("org.apache.kafka.connect." + name);
            for (ConfigDef.ConfigKey key : def.configKeys().values()) {
                ObjectNode node = new ObjectMapper().valueToTree(AbstractHerder.convertConfigKey(key));
                // Kafkette has its own documentation strings.
                node.remove("documentation");
                keys.add(node);
            }
        }
        Files.writeString(out.resolve("definitions.json"), Encoder.lines(all));
    }
}
