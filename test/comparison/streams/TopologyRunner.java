// Runs the topologies of topology-spec.ts in Apache Kafka's TopologyTestDriver or KafkaStreams, with
// RocksDB stores. It reads one JSON command per line from stdin, and writes one result per line.
// java-runner.ts sends the commands.
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.kstream.internals.NamedInternal;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.api.*;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.RocksDBConfigSetter;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.test.TestRecord;
import org.rocksdb.Options;

public class TopologyRunner {
  static KafkaStreams application;

  /** Opening and closing RocksDB would otherwise take most of the time of a run. */
  public static class ShortLivedStores implements RocksDBConfigSetter {
    @Override
    public void setConfig(String store, Options options, Map<String, Object> configs) {
      options.setAllowFAllocate(false).setAvoidFlushDuringShutdown(true).setMaxFileOpeningThreads(1);
    }

    @Override
    public void close(String store, Options options) {}
  }

  public static void main(String[] args) throws IOException {
    var json = new ObjectMapper();
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    var output = new PrintStream(System.out, true, UTF_8);
    for (String line; (line = input.readLine()) != null; ) {
      Object result;
      try {
        var request = json.readTree(line);
        result = switch (request.get("command").asText()) {
          case "describe" -> Map.of("description", new SpecBuilder(request).build().describe().toString());
          case "drive" -> drive(request);
          case "start" -> start(request);
          default -> Map.of("isClosed", application.close(Duration.ofSeconds(60)));
        };
      } catch (Exception error) {
        var trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        result = Map.of("error", trace.toString());
      }
      output.println(json.writeValueAsString(result));
    }
  }

  static Properties config(JsonNode request) {
    var config = new Properties();
    request.get("config").properties().forEach(each -> config.put(each.getKey(), each.getValue().asText()));
    config.put("default.key.serde", Serdes.StringSerde.class);
    config.put("default.value.serde", Serdes.StringSerde.class);
    config.put("rocksdb.config.setter", ShortLivedStores.class);
    return config;
  }

  /** Returns when the application is running. */
  static Object start(JsonNode request) throws Exception {
    var running = new CompletableFuture<Void>();
    application = new KafkaStreams(new SpecBuilder(request).build(), config(request));
    application.setStateListener((state, previous) -> {
      if (state == KafkaStreams.State.RUNNING) running.complete(null);
      if (state == KafkaStreams.State.ERROR) running.completeExceptionally(new IllegalStateException("ERROR"));
    });
    application.start();
    running.get();
    return Map.of();
  }

  static Object drive(JsonNode run) {
    var topology = new SpecBuilder(run).build();
    var topics = new TreeMap<String, List<Object>>();
    try (var driver = new TopologyTestDriver(topology, config(run), Instant.EPOCH)) {
      var steps = run.get("steps");
      for (int index = 0; index < steps.size(); index++) {
        apply(driver, steps.get(index));
        for (var topic : driver.producedTopicNames()) {
          drain(driver, topic, index, topics.computeIfAbsent(topic, name -> new ArrayList<>()));
        }
      }
    }
    return Map.of("topics", topics);
  }

  static void apply(TopologyTestDriver driver, JsonNode step) {
    if (step.has("advanceWallClockMs")) {
      driver.advanceWallClockTime(Duration.ofMillis(step.get("advanceWallClockMs").asLong()));
      return;
    }
    var headers = new RecordHeaders();
    for (var header : step.get("headers")) {
      var value = header.get(1).textValue();
      headers.add(header.get(0).asText(), value == null ? null : value.getBytes(ISO_8859_1));
    }
    var key = step.get("key").textValue();
    var value = step.get("value").textValue();
    driver
        .createInputTopic(step.get("topic").asText(), new StringSerializer(), new StringSerializer())
        .pipeInput(new TestRecord<>(key, value, headers, step.get("timestampMs").asLong()));
  }

  static void drain(TopologyTestDriver driver, String topic, int step, List<Object> records) {
    var bytes = new ByteArrayDeserializer();
    for (var record : driver.createOutputTopic(topic, bytes, bytes).readRecordsToList()) {
      var headers = new ArrayList<Object>();
      for (Header header : record.headers()) {
        headers.add(Arrays.asList(header.key(), text(header.value())));
      }
      records.add(
          Arrays.asList(step, text(record.key()), text(record.value()), record.timestamp(), headers));
    }
  }

  static String text(byte[] bytes) {
    return bytes == null ? null : new String(bytes, ISO_8859_1);
  }
}

/** The counterpart of topology-from-spec.ts. */
class SpecBuilder {
  static final Serde<String> STRING = Serdes.String();
  static final ValueJoiner<String, String, String> JOINER = (left, right) -> left + "&" + right;
  static final Reducer<String> REDUCER = (left, right) -> tail(left + "+" + right);
  static final Merger<String, String> MERGER = (key, left, right) -> left + "|" + right;
  static final Initializer<String> INITIALIZER = () -> "0";

  final StreamsBuilder builder = new StreamsBuilder();
  final Map<String, KStream<String, String>> streams = new HashMap<>();
  final Map<String, KTable<String, String>> tables = new HashMap<>();
  final JsonNode run;
  final boolean isNamed;
  final boolean isMaterialized;
  int ids;

  SpecBuilder(JsonNode run) {
    this.run = run;
    isNamed = !run.get("naming").asText().equals("generated");
    isMaterialized = run.get("naming").asText().equals("materialized");
  }

  Topology build() {
    stream(run.get("topology")).to("out", Produced.with(STRING, STRING).withName(name()));
    return builder.build();
  }

  static String newKey(String value) {
    return value == null || value.isEmpty() || value.startsWith("x") ? null : value.substring(0, 1);
  }

  static String tag(String key) {
    return key == null || key.length() < 3 ? key : "long";
  }

  static String tail(String sum) {
    return sum.substring(Math.max(0, sum.length() - 100 - sum.length() % 7));
  }

  static boolean isKept(String key, String value) {
    return value == null || !value.startsWith("b");
  }

  static boolean isDropped(String key, String value) {
    return value != null && value.startsWith("c");
  }

  static String mapped(String key, String value) {
    return value == null || value.endsWith("7") ? null : value + "." + tag(key);
  }

  static Aggregator<String, String, String> adder(JsonNode spec) {
    var resets = spec.get("aggregation").asText().equals("resettable");
    return (key, value, sum) -> resets && value != null && value.startsWith("c") ? null : tail(sum + "+" + value);
  }

  String id() {
    return "n" + ids++;
  }

  String name() {
    return isNamed ? id() : null;
  }

  Named named() {
    return isNamed ? Named.as(id()) : NamedInternal.empty();
  }

  <V, S extends StateStore> Materialized<String, V, S> store() {
    return isMaterialized ? Materialized.as(id()) : Materialized.with(null, null);
  }

  Duration ticks(long count) {
    return Duration.ofMillis(count * run.get("tickMs").asLong());
  }

  Duration ticks(JsonNode spec, String field) {
    return ticks(spec.get(field).asLong());
  }

  Consumed<String, String> consumed() {
    return Consumed.with(STRING, STRING).withName(name());
  }

  KStream<String, String> stream(JsonNode spec) {
    var op = spec.get("op").asText();
    var type = spec.path("type").asText();
    if (op.equals("stream")) {
      return streams.computeIfAbsent(spec.get("topic").asText(), topic -> builder.stream(topic, consumed()));
    }
    if (op.equals("toStream")) return table(spec.get("from")).toStream(named());
    if (op.equals("windowed")) return windowed(spec);
    var from = stream(spec.get("from"));
    return switch (op) {
      case "filter" -> from.filter(SpecBuilder::isKept, named());
      case "filterNot" -> from.filterNot(SpecBuilder::isDropped, named());
      case "map" -> from.map((key, value) -> KeyValue.pair(newKey(value), tag(key)), named());
      case "mapValues" -> from.mapValues(SpecBuilder::mapped, named());
      case "flatMap" -> from.flatMap(
          (key, value) -> List.of(KeyValue.pair(key, value), KeyValue.pair(newKey(value), value)), named());
      case "flatMapValues" -> from.flatMapValues(
          (key, value) -> value == null ? List.of() : Arrays.asList(value, tag(key), value), named());
      case "selectKey" -> from.selectKey((key, value) -> newKey(value), named());
      case "repartition" -> from.repartition(Repartitioned.with(STRING, STRING).withName(name()));
      case "split" -> split(from);
      case "burst" -> isNamed ? from.processValues(Burst::new, named()) : from.processValues(Burst::new);
      case "punctuate" -> {
        builder.addStateStore(
            Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore("pending"), STRING, STRING));
        yield isNamed ? from.process(Punctuating::new, named(), "pending") : from.process(Punctuating::new, "pending");
      }
      case "merge" -> from.merge(stream(spec.get("other")), named());
      case "streamJoin" -> streamJoin(spec, from, stream(spec.get("other")));
      case "tableJoin" -> {
        var other = table(spec.get("other"));
        var joined = Joined.with(STRING, STRING, STRING, name());
        yield type.equals("inner") ? from.join(other, JOINER, joined) : from.leftJoin(other, JOINER, joined);
      }
      case "globalJoin" -> {
        var topic = spec.get("topic").asText();
        var other = isMaterialized ? builder.globalTable(topic, consumed(), store()) : builder.globalTable(topic, consumed());
        KeyValueMapper<String, String, String> selector = (key, value) -> newKey(value);
        yield type.equals("inner")
            ? from.join(other, selector, JOINER, named())
            : from.leftJoin(other, selector, JOINER, named());
      }
      default -> throw new IllegalArgumentException("Unknown stream operator " + op);
    };
  }

  KStream<String, String> split(KStream<String, String> from) {
    var branches = new ArrayList<KStream<String, String>>();
    (isNamed ? from.split(named()) : from.split())
        .branch(SpecBuilder::isDropped, Branched.withConsumer(branches::add, "first"))
        .branch(SpecBuilder::isKept, Branched.withConsumer(branches::add, "second"))
        .defaultBranch(Branched.withConsumer(branches::add, "rest"));
    branches.get(0).to("first");
    branches.get(2).to("rest");
    return branches.get(1);
  }

  KStream<String, String> streamJoin(JsonNode spec, KStream<String, String> from, KStream<String, String> other) {
    var before = ticks(spec, "before");
    var windows = JoinWindows.ofTimeDifferenceAndGrace(before, ticks(spec, "grace")).after(ticks(spec, "after"));
    var joined = StreamJoined.with(STRING, STRING, STRING);
    if (isNamed) joined = joined.withName(id());
    if (isMaterialized) joined = joined.withStoreName(id());
    return switch (spec.get("type").asText()) {
      case "inner" -> from.join(other, JOINER, windows, joined);
      case "left" -> from.leftJoin(other, JOINER, windows, joined);
      default -> from.outerJoin(other, JOINER, windows, joined);
    };
  }

  CogroupedKStream<String, String> cogroup(JsonNode spec, KGroupedStream<String, String> grouped) {
    return grouped.cogroup(adder(spec)).cogroup(group(spec, "other"), (key, value, sum) -> tail(sum + "*" + value));
  }

  KGroupedStream<String, String> group(JsonNode spec, String input) {
    var from = stream(spec.get(input));
    var grouped = Grouped.with(name(), STRING, STRING);
    return spec.get("rekey").asBoolean() ? from.groupBy((key, value) -> newKey(value), grouped) : from.groupByKey(grouped);
  }

  KStream<String, String> windowed(JsonNode spec) {
    var grouped = group(spec, "from");
    var cogrouped = spec.has("other") ? cogroup(spec, grouped) : null;
    var window = spec.get("window");
    var size = ticks(window, "size");
    var grace = ticks(window, "grace");
    KTable<Windowed<String>, ?> table = switch (window.get("type").asText()) {
      case "time" -> {
        var windows = TimeWindows.ofSizeAndGrace(size, grace).advanceBy(ticks(window, "advance"));
        if (cogrouped == null) yield aggregate(spec, grouped.windowedBy(windows));
        yield cogrouped.windowedBy(windows).aggregate(INITIALIZER, named(), store());
      }
      case "sliding" -> {
        var windows = SlidingWindows.ofTimeDifferenceAndGrace(size, grace);
        if (cogrouped == null) yield aggregate(spec, grouped.windowedBy(windows));
        yield cogrouped.windowedBy(windows).aggregate(INITIALIZER, named(), store());
      }
      default -> {
        var windows = SessionWindows.ofInactivityGapAndGrace(size, grace);
        if (cogrouped == null) yield aggregate(spec, grouped.windowedBy(windows));
        yield cogrouped.windowedBy(windows).aggregate(INITIALIZER, MERGER, named(), store());
      }
    };
    var emitted = switch (spec.get("emit").asText()) {
      case "suppressed" -> table.suppress(
          Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()).withName(name()));
      case "rateLimited" -> table.suppress(
          Suppressed.untilTimeLimit(ticks(5), Suppressed.BufferConfig.unbounded()).withName(name()));
      default -> table;
    };
    var updates = emitted.toStream(named());
    // This sink has no serdes of its own, so it shows which ones the stream inherits.
    // After a cogroup, it inherits no windowed serde.
    if (cogrouped == null) updates.to("windows-" + id());
    return updates.map(
        (key, value) -> KeyValue.pair(
            key.key(), value == null ? null : value + "@" + key.window().start() + "-" + key.window().end()),
        named());
  }

  KTable<Windowed<String>, ?> aggregate(JsonNode spec, TimeWindowedKStream<String, String> from) {
    if (spec.get("emit").asText().equals("onClose")) from = from.emitStrategy(EmitStrategy.onWindowClose());
    return switch (spec.get("aggregation").asText()) {
      case "count" -> isMaterialized ? from.count(named(), store()) : from.count(named());
      case "reduce" -> isMaterialized ? from.reduce(REDUCER, named(), store()) : from.reduce(REDUCER, named());
      default -> from.aggregate(INITIALIZER, adder(spec), named(), store());
    };
  }

  KTable<Windowed<String>, ?> aggregate(JsonNode spec, SessionWindowedKStream<String, String> from) {
    if (spec.get("emit").asText().equals("onClose")) from = from.emitStrategy(EmitStrategy.onWindowClose());
    return switch (spec.get("aggregation").asText()) {
      case "count" -> isMaterialized ? from.count(named(), store()) : from.count(named());
      case "reduce" -> isMaterialized ? from.reduce(REDUCER, named(), store()) : from.reduce(REDUCER, named());
      default -> from.aggregate(INITIALIZER, adder(spec), MERGER, named(), store());
    };
  }

  KTable<String, String> table(JsonNode spec) {
    var op = spec.get("op").asText();
    if (op.equals("table")) {
      return tables.computeIfAbsent(
          spec.get("topic").asText(),
          topic -> isMaterialized ? builder.table(topic, consumed(), store()) : builder.table(topic, consumed()));
    }
    if (op.equals("toTable")) {
      var from = stream(spec.get("from"));
      return isMaterialized ? from.toTable(named(), store()) : from.toTable(named());
    }
    if (op.equals("grouped")) {
      var grouped = group(spec, "from");
      return spec.has("other") ? cogroup(spec, grouped).aggregate(INITIALIZER, named(), store()) : aggregate(spec, grouped);
    }
    var from = table(spec.get("from"));
    return switch (op) {
      case "filter" -> isMaterialized
          ? from.filter(SpecBuilder::isKept, named(), store())
          : from.filter(SpecBuilder::isKept, named());
      case "filterNot" -> isMaterialized
          ? from.filterNot(SpecBuilder::isDropped, named(), store())
          : from.filterNot(SpecBuilder::isDropped, named());
      case "mapValues" -> isMaterialized
          ? from.mapValues(SpecBuilder::mapped, named(), store())
          : from.mapValues(SpecBuilder::mapped, named());
      case "regrouped" -> aggregate(
          spec,
          from.groupBy((key, value) -> KeyValue.pair(regroupedKey(value), value), Grouped.with(name(), STRING, STRING)));
      case "suppress" -> {
        Suppressed.BufferConfig<?> buffer = spec.has("maxRecords")
            ? Suppressed.BufferConfig.maxRecords(spec.get("maxRecords").asLong()).emitEarlyWhenFull()
            : Suppressed.BufferConfig.unbounded();
        yield from.suppress(Suppressed.<String>untilTimeLimit(ticks(spec, "limit"), buffer).withName(name()));
      }
      case "join" -> join(spec.get("type").asText(), from, table(spec.get("other")));
      case "foreignKeyJoin" -> foreignKeyJoin(spec.get("type").asText(), from, table(spec.get("other")));
      default -> throw new IllegalArgumentException("Unknown table operator " + op);
    };
  }

  static String regroupedKey(String value) {
    return value.startsWith("x") ? null : "g" + value.length() % 3;
  }

  KTable<String, String> aggregate(JsonNode spec, KGroupedStream<String, String> from) {
    return switch (spec.get("aggregation").asText()) {
      case "count" -> asText(isMaterialized ? from.count(named(), store()) : from.count(named()));
      case "reduce" -> from.reduce(REDUCER, named(), store());
      default -> from.aggregate(INITIALIZER, adder(spec), named(), store());
    };
  }

  KTable<String, String> aggregate(JsonNode spec, KGroupedTable<String, String> from) {
    return switch (spec.get("aggregation").asText()) {
      case "count" -> asText(isMaterialized ? from.count(named(), store()) : from.count(named()));
      case "reduce" -> from.reduce(REDUCER, (sum, value) -> sum + "-" + value, named(), store());
      default -> from.aggregate(INITIALIZER, adder(spec), (key, value, sum) -> sum + "-" + value, named(), store());
    };
  }

  KTable<String, String> asText(KTable<String, Long> counts) {
    return counts.mapValues(count -> "#" + count, named());
  }

  KTable<String, String> join(String type, KTable<String, String> from, KTable<String, String> other) {
    return switch (type) {
      case "inner" -> isMaterialized ? from.join(other, JOINER, named(), store()) : from.join(other, JOINER, named());
      case "left" -> isMaterialized ? from.leftJoin(other, JOINER, named(), store()) : from.leftJoin(other, JOINER, named());
      default -> isMaterialized ? from.outerJoin(other, JOINER, named(), store()) : from.outerJoin(other, JOINER, named());
    };
  }

  KTable<String, String> foreignKeyJoin(String type, KTable<String, String> from, KTable<String, String> other) {
    java.util.function.Function<String, String> foreignKey = SpecBuilder::newKey;
    TableJoined<String, String> joined = TableJoined.as(name());
    return type.equals("inner")
        ? from.join(other, foreignKey, JOINER, joined, store())
        : from.leftJoin(other, foreignKey, JOINER, joined, store());
  }

  class Burst extends ContextualFixedKeyProcessor<String, String, String> {
    @Override
    public void process(FixedKeyRecord<String, String> record) {
      for (long shift : new long[] {0, 7, -4, 0}) {
        context().forward(record.withTimestamp(Math.max(0, record.timestamp() + ticks(shift).toMillis())));
      }
    }
  }

  class Punctuating extends ContextualProcessor<String, String, String, String> {
    KeyValueStore<String, String> pending;

    @Override
    public void init(ProcessorContext<String, String> context) {
      super.init(context);
      pending = context.getStateStore("pending");
      context.schedule(ticks(9), PunctuationType.STREAM_TIME, this::flush);
      context.schedule(Duration.ofSeconds(1), PunctuationType.WALL_CLOCK_TIME, this::flush);
    }

    @Override
    public void process(Record<String, String> record) {
      if (record.key() != null) pending.put(record.key(), record.value());
    }

    void flush(long timestampMs) {
      var entries = new ArrayList<KeyValue<String, String>>();
      try (var all = pending.all()) {
        all.forEachRemaining(entries::add);
      }
      for (var entry : entries) {
        context().forward(new Record<>(entry.key, entry.value + "@" + context().currentStreamTimeMs(), timestampMs));
        pending.delete(entry.key);
      }
    }
  }
}
