import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

// Arguments: a file of values, the size of a value, and the milliseconds for which producers send.
// Each line of standard input is a topic, a space and a properties file, and starts one run. The
// run prints the number of records and the milliseconds until the consumer had them all.

final int PRODUCERS = 2;
final int KEYS = 10_007;
final Duration STALL = Duration.ofSeconds(60);

record Total(long records, long checksum) {
  Total plus(long moreRecords, long moreChecksum) {
    return new Total(records + moreRecords, checksum + moreChecksum);
  }
}

void main(String[] args) throws Exception {
  byte[] bytes = Files.readAllBytes(Path.of(args[0]));
  int size = Integer.parseInt(args[1]);
  List<byte[]> values =
      IntStream.range(0, bytes.length / size)
          .mapToObj(index -> Arrays.copyOfRange(bytes, index * size, (index + 1) * size))
          .toList();
  Duration duration = Duration.ofMillis(Long.parseLong(args[2]));

  for (String line = IO.readln(); line != null; line = IO.readln()) {
    String[] words = line.split(" ", 2);
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(Path.of(words[1]))) {
      properties.load(reader);
    }
    run(words[0], properties, values, duration);
  }
}

void run(String topic, Properties properties, List<byte[]> values, Duration duration)
    throws Exception {
  try (var consumer =
          new KafkaConsumer<>(properties, new StringDeserializer(), new ByteArrayDeserializer());
      var threads = Executors.newFixedThreadPool(PRODUCERS)) {
    var partitions =
        consumer.partitionsFor(topic).stream()
            .map(info -> new TopicPartition(topic, info.partition()))
            .toList();
    consumer.assign(partitions);
    consumer.seekToEnd(partitions);
    partitions.forEach(consumer::position);

    long startNs = System.nanoTime();
    long endNs = startNs + duration.toNanos();
    List<Future<Total>> producers =
        Stream.generate(() -> threads.submit(() -> produce(topic, properties, values, endNs)))
            .limit(PRODUCERS)
            .toList();

    Total read = new Total(0, 0);
    while (!producers.stream().allMatch(Future::isDone) || !read.equals(sum(producers))) {
      if (System.nanoTime() > endNs + STALL.toNanos()) {
        throw new IllegalStateException("Produced " + sum(producers) + ", but consumed " + read);
      }
      for (var record : consumer.poll(Duration.ofMillis(10))) {
        read = read.plus(1, checksumOf(record.key(), record.value()));
      }
    }
    IO.println(read.records() + " " + (System.nanoTime() - startNs) / 1e6);
  }
}

Total produce(String topic, Properties properties, List<byte[]> values, long endNs) {
  Total sent = new Total(0, 0);
  try (var producer =
      new KafkaProducer<>(properties, new StringSerializer(), new ByteArraySerializer())) {
    while (System.nanoTime() < endNs) {
      String key = "order-" + sent.records() % KEYS;
      byte[] value = values.get((int) (sent.records() % values.size()));
      producer.send(new ProducerRecord<>(topic, key, value));
      sent = sent.plus(1, checksumOf(key, value));
    }
  }
  return sent;
}

Total sum(List<Future<Total>> producers) throws Exception {
  Total total = new Total(0, 0);
  for (Future<Total> producer : producers) {
    total = total.plus(producer.get().records(), producer.get().checksum());
  }
  return total;
}

long checksumOf(String key, byte[] value) {
  return (long) key.hashCode() * Arrays.hashCode(value);
}
