import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/** The input records for Debezium's MongoDB transforms. */
final class DocumentEvents {
    private static final String TOPIC = "shop.2-eu.orders";
    private static final Schema TEXT = Schema.OPTIONAL_STRING_SCHEMA;
    private static final Schema JSON = SchemaBuilder.string().name("io.debezium.data.Json").version(1).optional().build();
    private static final Schema KEY = SchemaBuilder.struct().name(TOPIC + ".Key").field("id", Schema.STRING_SCHEMA).build();
    private static final Schema SOURCE = SchemaBuilder.struct().name("source").field("connector", Schema.STRING_SCHEMA)
        .field("ts_ms", Schema.INT64_SCHEMA).field("collection", Schema.STRING_SCHEMA).build();
    private static final Schema UPDATE = SchemaBuilder.struct().name("update").optional()
        .field("removedFields", SchemaBuilder.array(Schema.STRING_SCHEMA).optional().build()).field("updatedFields", JSON).build();
    private static final Schema ENVELOPE = SchemaBuilder.struct().name(TOPIC + ".Envelope").field("before", JSON).field("after", JSON)
        .field("updateDescription", UPDATE).field("source", SOURCE).field("op", TEXT).field("ts_ms", Schema.OPTIONAL_INT64_SCHEMA)
        .field("transaction", SchemaBuilder.struct().optional().field("id", Schema.STRING_SCHEMA).build()).build();

    private final Map<String, SourceRecord> records = new LinkedHashMap<>();

    static Map<String, SourceRecord> all() throws Exception {
        DocumentEvents made = new DocumentEvents();
        made.changes();
        for (String line : Files.readAllLines(Path.of("documents.txt"))) {
            if (line.isBlank() || line.startsWith("#")) continue;
            String[] parts = line.split(" ", 2);
            made.add(parts[0], "1", event("c", null, parts[1]));
        }
        return made.records;
    }

    private void changes() {
        String id = "{\"$oid\": \"65a1b2c3d4e5f60718293a4b\"}";
        String document = "{\"_id\": " + id + ",\"a-b\": {\"c\": 1},\"topic\": \"other\"}";
        Struct update = new Struct(UPDATE).put("updatedFields", "{\"a.b\": 1, \"n\": 5000000000, \"at\": {\"$date\": \"2024-01-02T03:04:05.6Z\"}, \"gone\": 1}")
            .put("removedFields", List.of("gone", "x"));
        add("change-create", id, event("c", null, document));
        add("change-update", "\"text\"", event("u", "{\"_id\": 0}", document).put("updateDescription", update));
        add("change-patch", "{\"a\": 1,\"b\": [2]}", event("u", "{\"_id\": 0}", null).put("updateDescription", update));
        add("change-delete", "5000000000", event("d", null, null));
        add("change-delete-image", id, event("d", document, null));
        add("change-tombstone", "1.5", null);
        Struct heartbeat = new Struct(SchemaBuilder.struct().name("Heartbeat").field("ts_ms", Schema.INT64_SCHEMA).build()).put("ts_ms", 1L);
        add("change-foreign", "1", heartbeat);
        records.put("change-heartbeat", new SourceRecord(null, null, TOPIC, 3, TEXT, "k", heartbeat.schema(), heartbeat));
    }

    private static Struct event(String op, String before, String after) {
        Struct source = new Struct(SOURCE).put("connector", "mongodb").put("ts_ms", 5L).put("collection", "orders");
        return new Struct(ENVELOPE).put("op", op).put("before", before).put("after", after).put("source", source).put("ts_ms", 7L);
    }

    private void add(String name, String id, Struct value) {
        records.put(name, new SourceRecord(null, null, TOPIC, 3, KEY, new Struct(KEY).put("id", id), value == null ? null : value.schema(), value));
    }
}
