package dev.kafkette;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@KafketteTest(
    brokers = 3,
    topics = {"orders", "copies"},
    properties = "log.message.timestamp.type=CreateTime",
    options = "{\"clock\": \"virtual\"}")
class ClientTest {
  private static final Duration SHORT = Duration.ofMillis(50);

  static String assertFails(String code, Executable call) {
    KafketteException error = assertThrows(KafketteException.class, call);
    assertEquals(code, error.code(), error.getMessage());
    return error.getMessage();
  }

  static void send(Kafkette kafka, Map<String, Object> settings, String... values)
      throws Exception {
    Map<String, Object> config = kafka.clientConfig();
    config.putAll(settings);
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (String value : values) {
        producer.send(new ProducerRecord<>("orders", value)).get();
      }
    }
  }

  static List<String> values(List<KafkaRecord> records) {
    return records.stream().map(KafkaRecord::value).toList();
  }

  @Test
  void keepsBytesNullsAndHeaders(Kafkette kafka) {
    byte[] binary = {0, -1, -128};
    String text = "\"\\\n\0é😀";
    kafka.produce(
        "orders",
        List.of(
            KafkaRecord.ofBytes(binary, binary).withHeader("h", binary).withHeader("h", null),
            KafkaRecord.of(text, null).withHeader("b", text.getBytes(UTF_8)).withHeader("a", null),
            KafkaRecord.ofBytes(null, new byte[0]).with("timestampMs", 1_900_000_000L)));
    kafka.produce("copies", kafka.read("orders"));

    List<KafkaRecord> read = kafka.read("copies", 3);
    assertArrayEquals(binary, read.get(0).keyBytes());
    assertArrayEquals(binary, read.get(0).valueBytes());
    assertArrayEquals(binary, read.get(0).headers().get(0).valueBytes());
    assertNull(read.get(0).headers().get(1).valueBytes());
    assertEquals(text, read.get(1).key());
    assertNull(read.get(1).value());
    assertEquals(
        List.of("b=" + text, "a=null"),
        read.get(1).headers().stream().map(h -> h.key() + "=" + h.value()).toList());
    assertNull(read.get(2).key());
    assertEquals("", read.get(2).value());
    assertEquals(2, read.get(2).offset());
    assertEquals(1_900_000_000L, read.get(2).timestampMs());
    assertFails("CONFIG", () -> kafka.produce("orders", String.valueOf((char) 0xd800)));
  }

  @Test
  void createsTopicsAndSelectsRecords(Kafkette kafka) {
    var options = new TopicOptions().partitions(2).replicationFactor(2).config("retention.ms", -1);
    for (String topic : List.of(kafka.topic(options), kafka.topic("named", options))) {
      kafka.produce(topic, List.of(KafkaRecord.of("a&b =+é", "x").withPartition(1)));
      assertEquals(1, kafka.read(topic, new ReadOptions().untilKey("a&b =+é")).get(0).partition());
      assertEquals(List.of(), kafka.read(topic, new ReadOptions().partition(0)));
      assertFails("TIMEOUT", () -> kafka.read(topic, new ReadOptions().count(2).timeout(SHORT)));
    }
    assertFails("INVALID_TOPIC_EXCEPTION", () -> kafka.read("orders/records?#%"));
  }

  @Test
  void controlsBrokers(Kafkette kafka) {
    Broker broker = kafka.broker(kafka.until().quorumLeader() % 3 + 1);
    Map<Runnable, String> steps = new LinkedHashMap<>();
    steps.put(broker::pause, "true true");
    steps.put(broker::resume, "true false");
    steps.put(broker::stop, "false false");
    steps.put(broker::start, "true false");
    steps.put(broker::kill, "false false");
    steps.put(broker::restart, "true false");
    steps.forEach(
        (step, expected) -> {
          step.run();
          var state =
              (Map<?, ?>)
                  ((List<?>) kafka.request("GET", "/brokers", Map.of())).get(broker.id() - 1);
          assertEquals(expected, state.get("isRunning") + " " + state.get("isPaused"));
        });
    kafka.until().isr("orders", 0, 3);
    kafka.until().quiet();
    assertFails("NO_BROKER", () -> kafka.broker(9).kill());
  }

  @Test
  void waitsForGroups(Kafkette kafka) {
    String group = "a/b c&d";
    assertTrue(assertFails("TIMEOUT", () -> kafka.until(SHORT).assigned(group)).contains(group));
    kafka.produce("orders", "one");
    Map<String, Object> config = kafka.consumerConfig();
    assertEquals("3000", String.valueOf(config.get("session.timeout.ms")));
    config.putAll(
        Map.of("group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", false));
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      assertEquals(1, consumer.poll(Duration.ofSeconds(30)).count());
      kafka.until().groupStable(group);
      kafka.until().assigned(group);
      kafka.until().consuming(group);
      assertFails("TIMEOUT", () -> kafka.until(SHORT).lag(group, 0));
      consumer.commitSync();
      kafka.until().lag(group, 0);
      kafka.until().offsetCommitted(group, "orders", 0, 1);
    }
  }

  @Test
  void waitsForThrottling(Kafkette kafka) throws Exception {
    try (Admin admin = Admin.create(kafka.clientConfig())) {
      var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "greedy"));
      var limit = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1000.0));
      admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, limit))).all().get();
    }
    assertFails("TIMEOUT", () -> kafka.until(SHORT).throttled("greedy"));
    send(kafka, Map.of("client.id", "greedy"), "x".repeat(12_000));
    kafka.until().throttled("greedy");
  }

  @Test
  void findsTheDuplicateThatFollowsLostResponse(Kafkette kafka) throws Exception {
    try (Fault fault =
        kafka.fault(FaultOptions.request("Produce").topic("orders").disconnect().applied())) {
      send(kafka, Map.of("enable.idempotence", false), "one");
      fault.hit();
    }
    kafka.check().noAckedLoss("orders");
    kafka.check().order("orders");
    assertFails("CHECK_FAILED", () -> kafka.check().noDuplicates("orders"));
    assertFails("CHECK_FAILED", () -> kafka.check().noDuplicates("orders", Checks.By.VALUE));
    assertFails("CHECK_FAILED", () -> kafka.check().noDuplicates("orders", Duration.ofSeconds(30)));
    assertFails("CHECK_FAILED", () -> kafka.check().order("orders", Checks.By.VALUE));
  }

  @Test
  void passesChecksAfterIdempotentRetries(Kafkette kafka) throws Exception {
    Fault fault =
        kafka.fault(
            FaultOptions.request("Produce").error("NOT_ENOUGH_REPLICAS").delay(SHORT).times(2));
    send(kafka, Map.of(), "one");
    fault.hit(2, SHORT);
    kafka.check().noDuplicates("orders");
    kafka.produce("copies", "one");
    kafka.check().exactlyOnce("orders", "copies", Checks.By.VALUE);
  }

  @Test
  void cutsTheNetworkAndFailsDisks(Kafkette kafka) {
    try (Fault cut = kafka.fault(FaultOptions.cut(1, List.of(2, 3)))) {
      cut.hit();
    }
    int follower = kafka.until().leader("orders", 0) % 3 + 1;
    try (Fault full = kafka.fault(FaultOptions.diskFull().broker(follower).topic("orders"))) {
      kafka.produce("orders", "one");
      full.hit();
    }
  }

  @Test
  void reportsFaultsThatNeverFired(Kafkette kafka) {
    FaultOptions unused = FaultOptions.request("DeleteAcls").disconnect();
    Fault fault = kafka.fault(unused);
    assertFails("TIMEOUT", () -> fault.hit(1, SHORT));
    assertFails("FAULT_NOT_FIRED", fault::close);
    fault.close();
    kafka.fault(unused.optional()).close();
    kafka.fault(FaultOptions.diskFails("write").topic("copies"));
    assertFails("FAULT_NOT_FIRED", kafka::reset);
  }

  @Test
  void advancesTheClock(Kafkette kafka) {
    kafka.advanceClock(Duration.ofMinutes(1));
    long nowMs = Json.field(kafka.request("GET", "/clock", Map.of()), "nowMs");
    assertTrue(nowMs > System.currentTimeMillis() + 30_000);
  }

  @Test
  void ignoresProxies(Kafkette kafka) {
    ProxySelector original = ProxySelector.getDefault();
    List<URI> asked = new ArrayList<>();
    ProxySelector.setDefault(
        new ProxySelector() {
          @Override
          public List<Proxy> select(URI uri) {
            asked.add(uri);
            return List.of(Proxy.NO_PROXY);
          }

          @Override
          public void connectFailed(URI uri, SocketAddress address, java.io.IOException error) {}
        });
    try {
      kafka.read("orders");
    } finally {
      ProxySelector.setDefault(original);
    }
    assertEquals(List.of(), asked);
  }

  @Test
  void endsWaitsOnInterrupt(Kafkette kafka) {
    Thread.currentThread().interrupt();
    assertFails("ENGINE_UNREACHABLE", () -> kafka.until(Duration.ofSeconds(2)).assigned("absent"));
    assertTrue(Thread.interrupted());
  }

  @Test
  void startsWithEveryTypedOption() throws Exception {
    var options =
        new ClusterOptions()
            .firstBrokerId(0)
            .protocol("3.7")
            .policy(Map.of("topicConfigs", Map.of("*", true, "flush.ms", false)))
            .virtualClock()
            .tls()
            .user("alice", "se\"cret")
            .user("bob", "other")
            .registry()
            .connect(1)
            .property("num.partitions", 2)
            .topic("orders", new TopicOptions());
    Kafkette kafka = Kafkette.start(options);
    try (kafka) {
      kafka.fault(FaultOptions.cut("clients", 0).idle(Duration.ofMinutes(10)).optional());
      send(kafka, Map.of(), "one");
      assertFails("POLICY_VIOLATION", () -> kafka.topic(new TopicOptions().config("flush.ms", 1)));
      assertEquals("SASL_SSL", kafka.clientConfig().get("security.protocol"));
      assertEquals(0, kafka.until().leader("orders", 1));
      assertTrue(kafka.schemaRegistryUrl().startsWith("https://"));
      assertEquals(
          kafka.connectUrl(), Json.field(kafka.request("GET", "/connect", Map.of()), "url"));
      var config =
          Map.of("connector.class", "FileStreamSink", "topics", "orders", "file", "/dev/null");
      kafka.request("PUT", "/connect/connectors/sink", Map.of("config", config));
      kafka.until().connectorRunning("sink");
      kafka.fault(FaultOptions.of("/registry/faults", Map.of("method", "DELETE", "error", 500)));
      assertFails("FAULT_NOT_FIRED", kafka::close);
    }
    assertFalse(kafka.engine.isRunning());
    assertFails("STOPPED", () -> kafka.read("orders"));
  }

  @Test
  void explainsInvalidOptionsAndRequests(Kafkette kafka) {
    String message =
        assertFails("ENGINE_START", () -> Kafkette.start(new ClusterOptions().with("brokerz", 2)));
    assertTrue(message.contains("did you mean \"brokers\""), message);
    assertFails("CONFIG", () -> Kafkette.start(new ClusterOptions().with("seed", SHORT)));
    assertFails("CONFIG", kafka::schemaRegistryUrl);
    assertFails("CONFIG", () -> kafka.request("GET", "brokers", Map.of()));
    assertFails("CONFIG", () -> kafka.request("post", "/reset", Map.of()));
  }

  @Test
  void parsesJson() {
    assertEquals(
        Map.of("a", Arrays.asList(1L, new BigDecimal("-1.5e3"), null, true, "é/\t", Map.of())),
        Json.parse(" {\"a\" :\r\n[1, -1.5e3, null, true, \"\\u00e9\\/\\t\", {\t}]}\n"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "{", "{a: 1}", "[1,]", "[1 2]", "{\"a\":1,}", "1 2", "\"\\x\"", "\"\\u12zz\""})
  void rejectsInvalidJson(String text) {
    assertFails("CONFIG", () -> Json.parse(text));
  }
}
