import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.sink.SinkRecord;

/** The input records for every transform. */
final class Records {
    private static final long NOON = 1717245296789L;
    private static final Schema TAGS = SchemaBuilder.map(Schema.STRING_SCHEMA, Schema.INT32_SCHEMA).build();
    private static final Schema LIST = SchemaBuilder.array(Schema.STRING_SCHEMA).build();
    private static final Schema PLACE = SchemaBuilder.struct().name("place").optional()
        .field("city", Schema.STRING_SCHEMA).field("zip", SchemaBuilder.int32().defaultValue(99).build())
        .field("at", SchemaBuilder.struct().field("x", Schema.FLOAT64_SCHEMA).build()).build();

    private final Map<String, SinkRecord> records = new LinkedHashMap<>();

    static Map<String, SinkRecord> all() {
        Records made = new Records();
        made.structs();
        made.maps();
        made.wholes();
        made.nulls();
        return made.records;
    }

    private void add(String name, Schema schema, Object value) {
        records.put(name, record(schema, value, "orders", NOON));
    }

    private static SinkRecord record(Schema schema, Object value, String topic, Long timestamp) {
        ConnectHeaders headers = new ConnectHeaders();
        headers.addString("h", "one");
        headers.addInt("n", 5);
        headers.addString("h", "two");
        return new SinkRecord(topic, 3, schema, value, schema, value, 42, timestamp,
            timestamp == null ? TimestampType.NO_TIMESTAMP_TYPE : TimestampType.CREATE_TIME, headers);
    }

    private void structs() {
        Schema every = SchemaBuilder.struct().name("every").version(2).doc("all types").parameter("p", "q")
            .field("i8", Schema.INT8_SCHEMA).field("i16", Schema.INT16_SCHEMA).field("i32", Schema.INT32_SCHEMA)
            .field("i64", Schema.INT64_SCHEMA).field("f32", Schema.FLOAT32_SCHEMA).field("f64", Schema.FLOAT64_SCHEMA)
            .field("bool", Schema.BOOLEAN_SCHEMA).field("text", Schema.STRING_SCHEMA).field("number", Schema.STRING_SCHEMA)
            .field("bytes", Schema.BYTES_SCHEMA).field("date", org.apache.kafka.connect.data.Date.SCHEMA)
            .field("time", Time.SCHEMA).field("ts", Timestamp.SCHEMA).field("dec", Decimal.schema(2))
            .field("when", Schema.STRING_SCHEMA).field("list", LIST).field("tags", TAGS).build();
        add("struct", every, new Struct(every).put("i8", (byte) -7).put("i16", (short) 300).put("i32", 70_000)
            .put("i64", 1717245296789L).put("f32", 1.5f).put("f64", -1234.75).put("bool", true).put("text", "héllo")
            .put("number", "200").put("bytes", new byte[] {1, 2, -1}).put("date", new Date(19875 * 86_400_000L))
            .put("time", new Date(45_296_789)).put("ts", new Date(NOON)).put("dec", new BigDecimal("12.50"))
            .put("when", "2024-06-01 12:34:56").put("list", new ArrayList<>(List.of("a", "b"))).put("tags", new HashMap<>(Map.of("k", 1))));
        Schema nested = SchemaBuilder.struct().name("nested").field("id", Schema.INT64_SCHEMA)
            .field("home", PLACE).field("a.b", Schema.OPTIONAL_STRING_SCHEMA).field("list", LIST).build();
        Struct home = new Struct(PLACE).put("city", "Ulm").put("at", new Struct(PLACE.field("at").schema()).put("x", 0.5));
        add("nested", nested, new Struct(nested).put("id", 1L).put("home", home).put("a.b", "dotted").put("list", new ArrayList<>()));
        add("nested-null", nested, new Struct(nested).put("id", 2L).put("list", new ArrayList<>(List.of("z"))));
        Schema lax = SchemaBuilder.struct().optional()
            .field("i32", SchemaBuilder.int32().optional().defaultValue(7).doc("seven").build())
            .field("text", SchemaBuilder.string().optional().defaultValue("abc").build())
            .field("ts", SchemaBuilder.int64().name(Timestamp.LOGICAL_NAME).version(1).optional().defaultValue(new Date(5)).build())
            .field("i64", Schema.OPTIONAL_INT64_SCHEMA).field("bytes", Schema.OPTIONAL_BYTES_SCHEMA).build();
        add("defaults", lax, new Struct(lax));
        add("defaults-given", lax, new Struct(lax).put("i32", 1).put("text", "12").put("ts", new Date(NOON)).put("i64", -3L));
        Schema strict = SchemaBuilder.struct().field("text", SchemaBuilder.string().defaultValue("abc").build())
            .field("i32", Schema.INT32_SCHEMA).build();
        add("strict-defaults", strict, new Struct(strict).put("i32", 1));
        Schema mapped = SchemaBuilder.struct().field("tags", TAGS).field("text", Schema.STRING_SCHEMA).build();
        add("struct-map", mapped, new Struct(mapped).put("tags", new HashMap<>(Map.of("k", 1))).put("text", ""));
    }

    private void maps() {
        Map<String, Object> flat = new HashMap<>();
        flat.put("i64", 1717245296789L);
        flat.put("f64", -1234.75);
        flat.put("bool", false);
        flat.put("text", "héllo");
        flat.put("number", "200");
        flat.put("none", null);
        flat.put("ts", new Date(NOON));
        flat.put("dec", new BigDecimal("12.50"));
        flat.put("when", "2024-06-01 12:34:56");
        flat.put("list", new ArrayList<>(List.of("a", 1L)));
        add("map", null, flat);
        Map<String, Object> home = new HashMap<>();
        home.put("city", "Ulm");
        home.put("at", new HashMap<>(Map.of("x", 0.5)));
        home.put("none", null);
        home.put("empty", new HashMap<>());
        Map<String, Object> nested = new HashMap<>();
        nested.put("id", 1L);
        nested.put("home", home);
        nested.put("a.b", "dotted");
        add("nested-map", null, nested);
        add("empty-map", null, new HashMap<>());
    }

    private void wholes() {
        add("i32", Schema.INT32_SCHEMA, 70_000);
        add("i64", Schema.INT64_SCHEMA, 1717245296789L);
        add("f64", Schema.FLOAT64_SCHEMA, 3.99);
        add("bool", Schema.BOOLEAN_SCHEMA, true);
        add("text", SchemaBuilder.string().name("label").version(3).doc("a label").parameter("p", "q").optional()
            .defaultValue("none").build(), "17");
        add("when", Schema.STRING_SCHEMA, "2024-06-01 12:34:56");
        add("bytes", Schema.BYTES_SCHEMA, new byte[] {0, 127, -128});
        add("ts", Timestamp.SCHEMA, new Date(NOON));
        add("date", org.apache.kafka.connect.data.Date.SCHEMA, new Date(19875 * 86_400_000L));
        add("time", Time.SCHEMA, new Date(45_296_789));
        add("dec", Decimal.schema(2), new BigDecimal("-300.75"));
        add("list", LIST, new ArrayList<>(List.of("a")));
        add("bare-i64", null, 1717245296789L);
        add("bare-text", null, "2024-06-01 12:34:56");
        add("bare-date", null, new Date(NOON));
        add("bare-list", null, new ArrayList<>(Arrays.asList("a", null, 2L)));
    }

    private void nulls() {
        add("tombstone", null, null);
        add("null-text", Schema.OPTIONAL_STRING_SCHEMA, null);
        add("null-ts", SchemaBuilder.int64().name(Timestamp.LOGICAL_NAME).version(1).optional().build(), null);
        add("null-struct", SchemaBuilder.struct().optional().field("i32", Schema.INT32_SCHEMA)
            .field("text", Schema.STRING_SCHEMA).build(), null);
        records.put("no-time", record(Schema.STRING_SCHEMA, "x", "Orders.eu-1", null));
    }
}
