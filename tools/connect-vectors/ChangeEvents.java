import java.math.BigDecimal;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.source.SourceRecord;

/** The input records for Debezium's transforms. */
final class ChangeEvents {
    private static final Schema TEXT = Schema.OPTIONAL_STRING_SCHEMA;
    private static final Schema SOURCE = SchemaBuilder.struct().name("source").field("connector", Schema.STRING_SCHEMA)
        .field("ts_ms", Schema.INT64_SCHEMA).field("db", Schema.STRING_SCHEMA).field("table", Schema.STRING_SCHEMA)
        .field("snapshot", SchemaBuilder.string().name("io.debezium.data.Enum").version(1).parameter("allowed", "true,false")
            .optional().defaultValue("false").build())
        .field("lsn", Schema.OPTIONAL_INT64_SCHEMA).build();
    private static final Schema TRANSACTION = SchemaBuilder.struct().name("event.block").optional()
        .field("id", Schema.STRING_SCHEMA).field("total_order", Schema.INT64_SCHEMA).build();
    private static final Schema KEY = SchemaBuilder.struct().name("shop.eu_1.orders.Key")
        .field("id", Schema.INT64_SCHEMA).field("note", TEXT).build();
    private static final Schema ORDER = SchemaBuilder.struct().name("shop.eu_1.orders.Value").optional().version(2)
        .doc("an order").parameter("p", "q").field("id", Schema.INT64_SCHEMA).field("note", TEXT)
        .field("state", SchemaBuilder.string().optional().defaultValue("new").build())
        .field("total", Decimal.builder(2).optional().build()).build();
    private static final Schema OUTBOX = SchemaBuilder.struct().name("shop.outbox.Value").optional()
        .field("id", SchemaBuilder.string().name("io.debezium.data.Uuid").build()).field("aggregatetype", TEXT)
        .field("aggregateid", TEXT).field("type", SchemaBuilder.string().optional().defaultValue("created").build())
        .field("payload", SchemaBuilder.string().name("io.debezium.data.Json").optional().build())
        .field("raw", Schema.OPTIONAL_BYTES_SCHEMA).field("n", SchemaBuilder.int32().optional().defaultValue(9).build())
        .field("big", Schema.OPTIONAL_INT64_SCHEMA)
        .field("ms", time("Timestamp")).field("us", time("MicroTimestamp")).field("ns", time("NanoTimestamp"))
        .field("at", Timestamp.builder().optional().build()).build();
    private static final String[] LOSSY_PAYLOADS = {
        "{\"a-b\":1,\"ok\":{\"1st\":[2]}}", "{\"a-b\":1,\"a_b\":2}", "{\"a\":\"}\"} trailing", "{\"a\":1}{\"b\":2}",
        "{\"a\":[[{\"x\":1}],[{\"y\":2}]]}", "{\"a\":[[],[1]]}", "{\"a\":[[1],[]]}", "{\"a\":[[null],[1]]}",
    };
    private static final String[] PAYLOADS = {
        "{\"s\":\"é\\\"x\\\":\",\"b\":true,\"i\":-2147483648,\"l\":2147483648,\"max\":9223372036854775807,\"f\":1.0,\"e\":1e3,\"z\":-0}",
        "{\"b\":1,\"10\":2,\"2\":3,\"__proto__\" : {\"x\":1},\"b\":\"again\"}",
        "{\"none\":null,\"empty\":[],\"object\":{},\"deep\":{\"er\":{\"none\":null,\"x\":[1,null,2]}}}",
        "{\"items\":[{\"a\":1},null,{\"a\":null}],\"texts\":[null,\"x\"]}",
        "{\"merged\":[{\"a\":1},{\"a\":null}],\"same\":[{\"a\":[1]},null,{\"a\":[2]}]}",
        "{\"grid\":[[1,2],[]],\"cells\":[[{\"a\":{\"b\":1}}]]}",
        "{\"nulls\":[null]}", "{\"mixed\":[1,\"x\"]}", "{\"numbers\":[1,2.5]}", "{\"sizes\":[1,4294967296]}",
        "{\"items\":[{\"a\":1},{\"a\":\"x\"}]}", "{\"huge\":9223372036854775808}", "{\"\":1}", "{}", "[1]", "[]", " {\"a\":1}", "{\"a\":", "text"};

    private final Map<String, SourceRecord> records = new LinkedHashMap<>();

    static Map<String, SourceRecord> all() {
        ChangeEvents made = new ChangeEvents();
        made.orders();
        made.outbox();
        return made.records;
    }

    private void orders() {
        Struct full = new Struct(ORDER).put("id", 9007199254740993L).put("note", "größe").put("state", "paid").put("total", new BigDecimal("12.50"));
        Struct sparse = new Struct(ORDER).put("id", 2L);
        Struct key = new Struct(KEY).put("id", 2L).put("note", "k");
        add("row-create", key, event(ORDER, "c", null, full));
        add("row-read", null, event(ORDER, "r", null, sparse));
        add("row-update", key, event(ORDER, "u", full, new Struct(ORDER).put("id", 2L).put("note", " "))
            .put("transaction", new Struct(TRANSACTION).put("id", "571:9").put("total_order", 3L)));
        add("row-delete", key, event(ORDER, "d", full, null));
        add("row-delete-sparse", key, event(ORDER, "d", sparse, null));
        add("truncate", null, event(ORDER, "t", null, null));
        add("other-tombstone", key, null);
        add("other-heartbeat", key, new Struct(SchemaBuilder.struct().name("Heartbeat").field("ts_ms", Schema.INT64_SCHEMA).build()).put("ts_ms", 1L));
        records.put("other-text", new SourceRecord(null, null, "shop.eu_1.orders", 3, TEXT, "k", null, "text"));
    }

    private void outbox() {
        Struct full = message("{\"a\":1}").put("aggregateid", "o-1").put("type", "paid").put("raw", new byte[] {0, -1}).put("n", 2).put("big", 5L)
            .put("ms", 1717245296789L).put("us", -1999L).put("ns", 1717245296789999999L).put("at", new Date(5));
        add("outbox-full", null, event(OUTBOX, "c", null, full));
        add("outbox-sparse", null, event(OUTBOX, "r", null, message(null).put("aggregatetype", "a.$1")));
        add("outbox-blank", null, event(OUTBOX, "c", null, message(" \n").put("big", 6L)));
        add("outbox-unrouted", null, event(OUTBOX, "c", null, message("x").put("aggregatetype", null)));
        add("outbox-update", null, event(OUTBOX, "u", full, full));
        add("outbox-delete", null, event(OUTBOX, "d", full, null));
        for (int at = 0; at < PAYLOADS.length; at++) add("json-" + at, null, event(OUTBOX, "c", null, message(PAYLOADS[at])));
        for (int at = 0; at < LOSSY_PAYLOADS.length; at++) add("lossy-" + at, null, event(OUTBOX, "c", null, message(LOSSY_PAYLOADS[at])));
        add("names", null, event(OUTBOX, "c", null, message("{\"1st\":null,\"a-b.c_d\":null,\"é€\\t\":null,\"ok\":1}")));
    }

    private static Schema time(String name) {
        return SchemaBuilder.int64().name("io.debezium.time." + name).optional().build();
    }

    private static Struct message(String payload) {
        return new Struct(OUTBOX).put("id", "e-1").put("aggregatetype", "Order").put("payload", payload);
    }

    private static Struct event(Schema row, String operation, Struct before, Struct after) {
        Schema envelope = SchemaBuilder.struct().name(row.name().replace(".Value", ".Envelope")).version(2)
            .field("before", row).field("after", row).field("source", SOURCE).field("transaction", TRANSACTION)
            .field("op", Schema.STRING_SCHEMA).field("ts_ms", Schema.OPTIONAL_INT64_SCHEMA).field("ts_ns", Schema.OPTIONAL_INT64_SCHEMA)
            .field("extra", TEXT).build();
        Struct source = new Struct(SOURCE).put("connector", "postgresql").put("ts_ms", 1000L).put("db", "shop").put("table", "orders");
        return new Struct(envelope).put("before", before).put("after", after).put("source", source).put("op", operation)
            .put("ts_ms", 2000L).put("ts_ns", 1717245296789000001L).put("extra", "x");
    }

    private void add(String name, Struct key, Struct value) {
        ConnectHeaders headers = new ConnectHeaders();
        if (name.startsWith("row-")) {
            headers.add("unchanged", List.of("id", "note", "__op", "missing"), SchemaBuilder.array(TEXT).build());
            headers.addString("text", "note");
        }
        records.put(name, new SourceRecord(null, null, "shop.eu_1.orders", 3, key == null ? null : KEY, key,
            value == null ? null : value.schema(), value, 7L, headers));
    }
}
