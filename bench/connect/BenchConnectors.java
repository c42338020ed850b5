import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.*;
import org.apache.kafka.connect.sink.*;
import org.apache.kafka.connect.source.*;

/** The Java version of connectors.ts. */
public class BenchConnectors {
  static final int POLL_RECORDS = 1000;
  static final Map<String, String> PARTITION = Map.of("table", "orders");
  static final Schema ORDER = SchemaBuilder.struct().name("Order")
      .field("id", Schema.INT64_SCHEMA)
      .field("customer", Schema.STRING_SCHEMA)
      .field("email", Schema.OPTIONAL_STRING_SCHEMA)
      .field("quantity", Schema.INT32_SCHEMA)
      .field("weight", Schema.FLOAT64_SCHEMA)
      .field("paid", Schema.BOOLEAN_SCHEMA)
      .field("total", Decimal.schema(2))
      .field("created", Timestamp.SCHEMA)
      .field("note", Schema.OPTIONAL_STRING_SCHEMA)
      .field("tags", SchemaBuilder.array(Schema.STRING_SCHEMA).build())
      .build();

  static Struct order(long id) {
    var customer = "customer-" + id % 10_007;
    return new Struct(ORDER)
        .put("id", id)
        .put("customer", customer)
        .put("email", customer + "@example.com")
        .put("quantity", (int) (id % 10))
        .put("weight", (id % 1000) / 8.0)
        .put("paid", id % 2 == 0)
        .put("total", BigDecimal.valueOf(1999 + id % 100_000, 2))
        .put("created", new java.util.Date(1_700_000_000_000L + id * 7))
        .put("note", id % 3 == 0 ? null : "Leave it at the door")
        .put("tags", List.of("gift", "express"));
  }

  static String describe(Object value) {
    return switch (value) {
      case null -> "null";
      case Struct struct -> {
        var fields = new HashMap<String, Object>();
        for (var field : struct.schema().fields()) fields.put(field.name(), struct.get(field));
        yield describe(fields);
      }
      case Map<?, ?> map -> String.join(" ", map.entrySet().stream()
          .map(entry -> entry.getKey() + "=" + describe(entry.getValue())).sorted().toList());
      case List<?> list -> String.join(",", list.stream().map(BenchConnectors::describe).toList());
      case java.util.Date date -> "@" + date.getTime();
      case Double number -> BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
      default -> value.toString();
    };
  }

  static class Control {
    final Socket socket;

    Control(Map<String, String> properties) {
      try {
        socket = new Socket(InetAddress.getByName("127.0.0.1"), Integer.parseInt(properties.get("control.port")));
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }

    void awaitRun() {
      try {
        if (socket.getInputStream().read() < 0) throw new IOException("The benchmark has ended");
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }

    void report(String line) {
      try {
        socket.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }
  }

  public static class OrderSource extends SourceConnector {
    Map<String, String> properties;

    public String version() { return "1"; }
    public ConfigDef config() { return new ConfigDef(); }
    public Class<? extends Task> taskClass() { return OrderSourceTask.class; }
    public void start(Map<String, String> properties) { this.properties = properties; }
    public List<Map<String, String>> taskConfigs(int maxTasks) { return List.of(properties); }
    public void stop() {}
  }

  public static class OrderSourceTask extends SourceTask {
    final AtomicLong acknowledged = new AtomicLong();
    Control control;
    String topic;
    long perRun;
    long next;

    public String version() { return "1"; }

    public void start(Map<String, String> properties) {
      control = new Control(properties);
      topic = properties.get("topic");
      perRun = Long.parseLong(properties.get("records"));
    }

    public List<SourceRecord> poll() {
      if (next % perRun == 0) control.awaitRun();
      var count = (int) Math.min(POLL_RECORDS, perRun - next % perRun);
      var records = new ArrayList<SourceRecord>(count);
      for (var index = 0; index < count; index++) {
        var id = next++;
        records.add(new SourceRecord(
            PARTITION, Map.of("id", id), topic, Schema.STRING_SCHEMA, "order-" + id, ORDER, order(id)));
      }
      return records;
    }

    public void commitRecord(SourceRecord record, RecordMetadata stored) {
      var count = acknowledged.incrementAndGet();
      if (count % perRun == 0) control.report(Long.toString(count));
    }

    public void stop() {}
  }

  public static class CountingSink extends SinkConnector {
    Map<String, String> properties;

    public String version() { return "1"; }
    public ConfigDef config() { return new ConfigDef(); }
    public Class<? extends Task> taskClass() { return CountingSinkTask.class; }
    public void start(Map<String, String> properties) { this.properties = properties; }
    public List<Map<String, String>> taskConfigs(int maxTasks) { return List.of(properties); }
    public void stop() {}
  }

  public static class CountingSinkTask extends SinkTask {
    Control control;
    long perRun;
    long count;
    long sum;
    long highest = -1;
    SinkRecord last;

    public String version() { return "1"; }

    public void start(Map<String, String> properties) {
      control = new Control(properties);
      perRun = Long.parseLong(properties.get("records"));
    }

    public void put(Collection<SinkRecord> records) {
      for (var record : records) {
        if (count % perRun == 0) control.awaitRun();
        var id = (Long) (record.value() instanceof Struct struct
            ? struct.get("id")
            : ((Map<?, ?>) record.value()).get("id"));
        sum += id;
        if (id > highest) {
          highest = id;
          last = record;
        }
        if (++count % perRun == 0) control.report(sum + " " + last.key() + " " + describe(last.value()));
      }
    }

    public void stop() {}
  }
}
