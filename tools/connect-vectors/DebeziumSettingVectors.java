import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.debezium.config.Configuration;
import io.debezium.config.Field;
import io.debezium.connector.mysql.MySqlConnectorConfig;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Records which of some probe values Debezium's connectors reject for each of their settings. */
public final class DebeziumSettingVectors {
    private static final List<String> PROBES = List.of("", "-1", "0", "1", "3000000000", "true", "(", "a b", "::1",
        "C", "r", "none,c", "a:b,", "never", "exported", "schema_only", "schema_only_recovery", "adaptive");
    private static final Map<String, String> BASE = Map.of("topic.prefix", "shop", "database.hostname", "localhost",
        "database.user", "app", "database.dbname", "shop", "database.server.id", "1");

    /** The argument is the output directory. */
    public static void main(String[] parameters) throws Exception {
        ObjectNode all = Encoder.JSON.objectNode();
        PROBES.forEach(all.putArray("probes")::add);
        new TreeMap<>(BASE).forEach(all.putObject("base")::put);
        all.set("postgres", acceptedProbes(PostgresConnectorConfig.ALL_FIELDS));
        all.set("mysql", acceptedProbes(MySqlConnectorConfig.ALL_FIELDS));
        Files.writeString(Path.of(parameters[0], "debezium-settings.json"), Encoder.lines(all));
    }

    /** Each entry is a setting and one letter for each probe: y if it is accepted, n if it is rejected. */
    private static ArrayNode acceptedProbes(Field.Set fields) {
        ArrayNode entries = Encoder.JSON.arrayNode();
        for (Field field : fields) {
            if (field.name().contains("(")) continue;
            StringBuilder verdicts = new StringBuilder();
            for (String probe : PROBES) verdicts.append(accepts(fields, field.name(), probe) ? 'y' : 'n');
            entries.addArray().add(field.name()).add(verdicts.toString());
        }
        return entries;
    }

    private static boolean accepts(Field.Set fields, String name, String value) {
        Map<String, String> settings = new HashMap<>(BASE);
        settings.put(name, value);
        try {
            return Configuration.from(settings).validate(fields).values().stream().allMatch(each -> each.errorMessages().isEmpty());
        } catch (RuntimeException error) {
            return false;
        }
    }
}
