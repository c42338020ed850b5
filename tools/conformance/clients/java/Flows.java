import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Tests groups, transactions and share groups. Prints one line per step; exits with 1 on failure.
 */
public final class Flows {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final long TIMEOUT_NS = Duration.ofSeconds(40).toNanos();
  private static final int PARTITIONS = 4;
  private final String bootstrap;
  private final String name = "flows-" + ProcessHandle.current().pid();
  private final Admin admin;

  private Flows(String bootstrap) {
    this.bootstrap = bootstrap;
    admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
  }

  public static void main(String[] args) {
    Flows flows = new Flows(args[0]);
    Map<String, Callable<?>> steps = new LinkedHashMap<>();
    steps.put("classic", () -> flows.twoMembers("classic"));
    steps.put("consumer", () -> flows.twoMembers("consumer"));
    steps.put("pattern", flows::pattern);
    steps.put("transactions", flows::transactions);
    steps.put("share", flows::share);
    steps.forEach(
        (name, step) -> {
          try {
            step.call();
            System.out.println(name + " ok");
          } catch (Throwable error) {
            System.out.println((name + " failed: " + error).replace('\n', ' '));
            System.exit(1);
          }
        });
    System.exit(0);
  }

  /** A second member joins and the first leaves. Every record must be read exactly once. */
  private Object twoMembers(String protocol) throws Exception {
    String topic = createTopic(protocol, PARTITIONS);
    List<String> seen = new ArrayList<>();
    KafkaConsumer<String, String> first = consumer(topic, protocol, Map.of());
    KafkaConsumer<String, String> second = consumer(topic, protocol, Map.of());
    first.subscribe(List.of(topic));
    second.subscribe(List.of(topic));
    await("all partitions", () -> read(first, seen) == PARTITIONS);
    await("a half each", () -> read(first, seen) == 2 & read(second, seen) == 2);
    send(topic, 0, 40);
    await("40 records", () -> read(first, seen) + read(second, seen) > 0 && seen.size() >= 40);
    first.close();
    await("what the other had", () -> read(second, seen) == PARTITIONS);
    send(topic, 40, 80);
    await("80 records", () -> read(second, seen) > 0 && seen.size() >= 80);
    check(new HashSet<>(seen).size(), 80);
    check(seen.size(), 80);
    check(committed(topic), 80L);
    second.close();
    return null;
  }

  /** The broker resolves a pattern subscription (KIP-848). */
  private Object pattern() throws Exception {
    String topic = createTopic("pattern", 1);
    List<String> seen = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = consumer(topic, "consumer", Map.of())) {
      consumer.subscribe(new SubscriptionPattern(name + "-patt.*"));
      send(topic, 0, 3);
      await("3 records", () -> read(consumer, seen) == 1 && seen.size() == 3);
    }
    return null;
  }

  /** Copies with transactional offsets. Aborted records stay invisible, and a zombie is fenced. */
  private Object transactions() throws Exception {
    String from = createTopic("from", 1);
    String to = createTopic("to", 1);
    send(from, 0, 10);
    List<String> seen = new ArrayList<>();
    KafkaProducer<String, String> zombie = transactional();
    KafkaConsumer<String, String> source = consumer(from, "classic", Map.of());
    source.subscribe(List.of(from));
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    await("10 records", () -> { source.poll(POLL).forEach(records::add); return records.size() == 10; });
    copy(zombie, records, to, source);
    zombie.abortTransaction();
    check(committed(from), 0L);
    copy(zombie, records, to, source);
    zombie.commitTransaction();
    check(committed(from), 10L);
    zombie.beginTransaction();
    zombie.send(new ProducerRecord<>(to, "late", "late"));
    zombie.flush();
    KafkaProducer<String, String> next = transactional();
    boolean isFenced = false;
    try {
      zombie.commitTransaction();
    } catch (KafkaException expected) {
      isFenced = true;
    }
    check(isFenced, true);
    next.beginTransaction();
    next.send(new ProducerRecord<>(to, "last", "last"));
    next.commitTransaction();
    try (KafkaConsumer<String, String> reader =
        consumer(to, "consumer", Map.of("isolation.level", "read_committed"))) {
      reader.subscribe(List.of(to));
      await("what was committed", () -> { read(reader, seen); return seen.contains("last"); });
    }
    check(seen.size(), 11);
    source.close();
    zombie.close(Duration.ZERO);
    next.close();
    return null;
  }

  /** In a share group, released records are redelivered and rejected ones are not (KIP-932). */
  private Object share() throws Exception {
    String topic = createTopic("share", 1);
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, topic);
    AlterConfigOp earliest =
        new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(group, List.of(earliest))).all().get();
    Map<String, Integer> deliveries = new HashMap<>();
    Set<String> accepted = new HashSet<>();
    try (KafkaShareConsumer<String, String> one = shareConsumer(topic);
        KafkaShareConsumer<String, String> two = shareConsumer(topic)) {
      one.subscribe(List.of(topic));
      two.subscribe(List.of(topic));
      send(topic, 0, 10);
      await("9 accepted", () -> { take(one, deliveries, accepted); take(two, deliveries, accepted); return accepted.size() == 9; });
    }
    check(deliveries.get("3"), 2);
    check(deliveries.get("5"), 1);
    check(accepted.contains("5"), false);
    return null;
  }

  private static void take(
      KafkaShareConsumer<String, String> consumer, Map<String, Integer> deliveries, Set<String> accepted) {
    for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
      int count = deliveries.merge(record.value(), 1, Integer::sum);
      check((int) record.deliveryCount().orElse((short) 0), count);
      boolean isReleased = record.value().equals("3") && count == 1;
      boolean isRejected = record.value().equals("5");
      if (!isReleased && !isRejected) accepted.add(record.value());
      consumer.acknowledge(
          record,
          isReleased ? AcknowledgeType.RELEASE : isRejected ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
    }
    consumer.commitSync().forEach((partition, error) -> error.ifPresent(e -> { throw e; }));
  }

  private void copy(
      KafkaProducer<String, String> producer,
      List<ConsumerRecord<String, String>> records,
      String to,
      KafkaConsumer<String, String> source) {
    producer.beginTransaction();
    for (ConsumerRecord<String, String> record : records) producer.send(new ProducerRecord<>(to, record.value(), record.value()));
    TopicPartition partition = new TopicPartition(records.get(0).topic(), 0);
    producer.sendOffsetsToTransaction(
        Map.of(partition, new OffsetAndMetadata(records.size())), source.groupMetadata());
    producer.flush();
  }

  private KafkaProducer<String, String> transactional() {
    Map<String, Object> all = Map.of("bootstrap.servers", bootstrap, "transactional.id", name);
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private KafkaConsumer<String, String> consumer(String group, String protocol, Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.servers", bootstrap);
    all.put("group.id", group);
    all.put("group.protocol", protocol);
    all.put("auto.offset.reset", "earliest");
    all.put("enable.auto.commit", "false");
    return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
  }

  private KafkaShareConsumer<String, String> shareConsumer(String group) {
    Map<String, Object> all =
        Map.of("bootstrap.servers", bootstrap, "group.id", group, "share.acknowledgement.mode", "explicit");
    return new KafkaShareConsumer<>(all, new StringDeserializer(), new StringDeserializer());
  }

  /** Polls and commits, and returns the number of assigned partitions. */
  private static int read(KafkaConsumer<String, String> consumer, List<String> seen) {
    int before = seen.size();
    for (ConsumerRecord<String, String> record : consumer.poll(POLL)) seen.add(record.value());
    if (seen.size() > before) consumer.commitSync();
    return consumer.assignment().size();
  }

  private String createTopic(String suffix, int partitions) throws Exception {
    String topic = name + "-" + suffix;
    admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1))).all().get();
    return topic;
  }

  private void send(String topic, int from, int to) {
    Map<String, Object> all = Map.of("bootstrap.servers", bootstrap);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(all, new StringSerializer(), new StringSerializer())) {
      IntStream.range(from, to).mapToObj(String::valueOf)
          .forEach(value -> producer.send(new ProducerRecord<>(topic, value, value)));
    }
  }

  private long committed(String group) throws Exception {
    return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().values().stream()
        .mapToLong(OffsetAndMetadata::offset)
        .sum();
  }

  private static void await(String what, BooleanSupplier isThere) {
    long end = System.nanoTime() + TIMEOUT_NS;
    while (!isThere.getAsBoolean()) {
      if (System.nanoTime() > end) throw new IllegalStateException("waited in vain for " + what);
    }
  }

  private static void check(Object seen, Object wanted) {
    if (!seen.equals(wanted)) throw new IllegalStateException("expected " + wanted + ", got " + seen);
  }
}
