import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.HeaderConverter;

/** Serializes records and deserializes sample inputs with every converter. */
final class ConverterVectors {
    private final Encoder encoder = new Encoder();
    private final Map<String, SchemaAndValue> data = new LinkedHashMap<>();

    /** A case is `write CLASS KEY=VALUE;...`, or `read CLASS SETTINGS` with indented inputs. */
    static void write(Path cases, Path out) throws Exception {
        ConverterVectors vectors = new ConverterVectors();
        vectors.addData();
        ArrayNode written = Encoder.JSON.arrayNode();
        ArrayNode read = Encoder.JSON.arrayNode();
        Object converter = null;
        ArrayNode results = null;
        for (String line : Files.readAllLines(cases)) {
            if (line.startsWith("#") || line.isBlank()) continue;
            if (line.startsWith("  ")) {
                String text = line.substring(2);
                byte[] bytes = text.startsWith("0x") ? hex(text.substring(2)) : text.getBytes(StandardCharsets.UTF_8);
                results.addArray().add(text).add(vectors.reading(converter, text.equals("(null)") ? null : bytes));
                continue;
            }
            String[] words = line.split(" ", 3);
            Map<String, String> settings = Main.settings(words.length < 3 ? "" : words[2]);
            ObjectNode node = (words[0].equals("write") ? written : read).addObject().put("className", words[1]);
            ObjectNode config = node.putObject("config");
            settings.forEach(config::put);
            converter = made(words[1], settings);
            if (words[0].equals("write")) vectors.writeAll(converter, node.putObject("results"));
            else results = node.putArray("results");
        }
        ObjectNode all = Encoder.JSON.objectNode();
        ObjectNode inputs = all.putObject("data");
        vectors.data.forEach((name, item) -> inputs.putArray(name)
            .add(vectors.encoder.schema(item.schema())).add(vectors.encoder.value(item.value())));
        all.set("written", written);
        all.set("read", read);
        all.set("schemas", vectors.encoder.schemas());
        Files.writeString(out.resolve("converters.json"), Encoder.lines(all));
    }

    private static Object made(String className, Map<String, String> settings) throws Exception {
        Object made = Class.forName("org.apache.kafka.connect." + className).getDeclaredConstructor().newInstance();
        if (made instanceof Converter converter) converter.configure(settings, false);
        else ((HeaderConverter) made).configure(settings);
        return made;
    }

    private void writeAll(Object converter, ObjectNode results) {
        data.forEach((name, item) -> {
            JsonNode result;
            try {
                result = bytes(converter instanceof Converter it
                    ? it.fromConnectData("t", item.schema(), item.value())
                    : ((HeaderConverter) converter).fromConnectHeader("t", "h", item.schema(), item.value()));
            } catch (RuntimeException error) {
                result = encoder.error(error);
            }
            results.set(name, result);
        });
    }

    private JsonNode reading(Object converter, byte[] bytes) {
        try {
            SchemaAndValue read = converter instanceof Converter it
                ? it.toConnectData("t", bytes) : ((HeaderConverter) converter).toConnectHeader("t", "h", bytes);
            return Encoder.JSON.arrayNode().add(encoder.schema(read.schema())).add(encoder.value(read.value()));
        } catch (RuntimeException error) {
            return encoder.error(error);
        }
    }

    /** Returns a string if the bytes are valid text. */
    private JsonNode bytes(byte[] bytes) {
        if (bytes == null) return Encoder.JSON.nullNode();
        try {
            String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            text = text.replaceAll("\\[B@[0-9a-f]+", "[B@...");
            if (text.chars().noneMatch(sign -> sign < ' ')) return Encoder.JSON.textNode(text);
        } catch (CharacterCodingException error) {
            // Fall back to bytes.
        }
        return encoder.value(bytes);
    }

    private static byte[] hex(String text) {
        byte[] bytes = new byte[text.length() / 2];
        for (int at = 0; at < bytes.length; at++) bytes[at] = (byte) Integer.parseInt(text.substring(at * 2, at * 2 + 2), 16);
        return bytes;
    }

    private void add(String name, Schema schema, Object value) {
        data.put(name, new SchemaAndValue(schema, value));
    }

    private void addData() {
        Records.all().forEach((name, record) -> add(name, record.valueSchema(), record.value()));
        add("i8", Schema.INT8_SCHEMA, (byte) -5);
        add("i16", Schema.INT16_SCHEMA, (short) 300);
        add("long-max", Schema.INT64_SCHEMA, Long.MAX_VALUE);
        add("f32", Schema.FLOAT32_SCHEMA, 3.14f);
        add("f32-whole", Schema.FLOAT32_SCHEMA, 3f);
        add("f64-whole", Schema.FLOAT64_SCHEMA, 3.0);
        add("f64-big", Schema.FLOAT64_SCHEMA, 1.5e20);
        add("f64-small", Schema.FLOAT64_SCHEMA, -2.5e-9);
        add("f64-nan", Schema.FLOAT64_SCHEMA, Double.NaN);
        add("f64-infinite", Schema.FLOAT64_SCHEMA, Double.NEGATIVE_INFINITY);
        add("quotes", Schema.STRING_SCHEMA, "a \"b\" \\ / \u00e9 \u2028 \ud83d\ude00");
        add("dec-small", Decimal.schema(9), new BigDecimal("0.000000012"));
        add("dec-whole", Decimal.schema(0), new BigDecimal("123456789012345678901234567890"));
        add("dec-negative-scale", Decimal.schema(-3), new BigDecimal("12E+3"));
        add("dec-wrong-scale", Decimal.schema(2), new BigDecimal("1.5"));
        add("dec-bare", null, new BigDecimal("1.50"));
        Schema numbered = SchemaBuilder.map(Schema.INT32_SCHEMA, Schema.OPTIONAL_STRING_SCHEMA).build();
        Map<Integer, String> map = new LinkedHashMap<>();
        map.put(2, "b");
        map.put(1, null);
        add("int-keys", numbered, map);
        add("int-keys-bare", null, new LinkedHashMap<>(Map.of(2L, "b")));
        add("dates", SchemaBuilder.array(Timestamp.SCHEMA).build(),
            new ArrayList<>(List.of(new Date(0), new Date(86_400_000L), new Date(86_400_001L), new Date(-1))));
        Schema deep = SchemaBuilder.struct().name("deep").version(1).doc("d").parameter("p", "q")
            .field("n", SchemaBuilder.int32().optional().defaultValue(4).build())
            .field("list", SchemaBuilder.array(numbered).optional().build()).build();
        add("deep", deep, new Struct(deep).put("list", new ArrayList<>(List.of(map))));
        add("deep-null", deep, new Struct(deep));
        add("incomplete", SchemaBuilder.struct().field("a", Schema.INT32_SCHEMA).build(),
            new Struct(SchemaBuilder.struct().field("a", Schema.INT32_SCHEMA).build()));
        add("wrong", Schema.INT32_SCHEMA, "text");
        add("bare-struct", null, new Struct(deep).put("n", 1));
        add("ts-wrong", Timestamp.SCHEMA, 5L);
        add("dec-wrong", Decimal.schema(1), "1.5");
        add("date-with-time", org.apache.kafka.connect.data.Date.SCHEMA, new Date(5));
        add("time-with-date", org.apache.kafka.connect.data.Time.SCHEMA, new Date(86_400_001L));
        add("list-wrong", SchemaBuilder.array(Schema.INT32_SCHEMA).build(), "x");
        add("map-wrong", numbered, "x");
        add("struct-wrong", deep, new LinkedHashMap<>());
        add("null-default", SchemaBuilder.int32().defaultValue(5).build(), null);
        add("null-required", Schema.INT32_SCHEMA, null);
    }
}
