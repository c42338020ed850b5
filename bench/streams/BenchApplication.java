// The Java side of the Streams benchmark. application-process.ts has the same topologies.
//
//   java BenchApplication WORKLOAD INPUT OUTPUT RECORDS_PER_RUN [CONFIG=VALUE...]
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;

public class BenchApplication {
  static long recordsPerRun;
  static long processed;

  /** Requests a commit after the last record of a run, so that no run waits for the interval. */
  static class CommitAfterRun<V> extends ContextualFixedKeyProcessor<String, V, V> {
    @Override
    public void process(FixedKeyRecord<String, V> record) {
      context().forward(record);
      if (++processed % recordsPerRun == 0) context().commit();
    }
  }

  public static void main(String[] args) {
    recordsPerRun = Long.parseLong(args[3]);
    var builder = new StreamsBuilder();
    if (args[0].equals("word-count")) {
      builder
          .stream(args[1], Consumed.with(Serdes.String(), Serdes.String()))
          .flatMapValues(line -> Arrays.asList(line.toLowerCase(Locale.ROOT).split(" ")))
          .selectKey((key, word) -> word)
          .repartition(Repartitioned.with(Serdes.String(), Serdes.String()).withName("words"))
          .processValues(CommitAfterRun<String>::new)
          .groupByKey(Grouped.with(Serdes.String(), Serdes.String()))
          .count(Materialized.as("counts"))
          .toStream()
          .to(args[2]);
    } else {
      builder
          .stream(args[1], Consumed.with(Serdes.String(), Serdes.Long()))
          .processValues(CommitAfterRun<Long>::new)
          .groupByKey(Grouped.with(Serdes.String(), Serdes.Long()))
          .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(1), Duration.ofSeconds(10)))
          .reduce(Long::sum, Materialized.as("sums"))
          .toStream()
          .to(args[2]);
    }
    var config = new Properties();
    for (var setting : Arrays.copyOfRange(args, 4, args.length)) {
      var parts = setting.split("=", 2);
      config.put(parts[0], parts[1]);
    }
    var streams = new KafkaStreams(builder.build(), config);
    streams.setUncaughtExceptionHandler(error -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
      return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
    });
    streams.start();
  }
}
