package example;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;

/** Appends each value to a file, at least once. The value "poison" fails the task. */
public class LineSink extends SinkConnector {
  private Map<String, String> settings;

  public String version() { return "1.0"; }

  public ConfigDef config() {
    return new ConfigDef().define("file", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "The output file.");
  }

  public void start(Map<String, String> settings) { this.settings = settings; }

  public Class<? extends Task> taskClass() { return LineTask.class; }

  public List<Map<String, String>> taskConfigs(int count) { return Collections.nCopies(count, settings); }

  public void stop() {}

  public static class LineTask extends SinkTask {
    private final StringBuilder buffer = new StringBuilder();
    private Path file;

    public String version() { return "1.0"; }

    public void start(Map<String, String> settings) { file = Path.of(settings.get("file")); }

    public void put(Collection<SinkRecord> records) {
      for (SinkRecord record : records) {
        if ("poison".equals(record.value())) throw new DataException("Cannot write poison to " + file);
        buffer.append(record.value()).append('\n');
      }
    }

    /** The worker commits the offsets after this returns, so the buffer has to be written now. */
    public void flush(Map<TopicPartition, OffsetAndMetadata> offsets) {
      try {
        Files.writeString(file, buffer, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        buffer.setLength(0);
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }

    public void stop() {}
  }
}
