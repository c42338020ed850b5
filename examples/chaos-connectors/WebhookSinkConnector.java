// The sink of webhook-sink.ts, for Apache Kafka's worker. The setting "bug" selects a classic mistake.
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.*;

public class WebhookSinkConnector extends SinkConnector {
  private Map<String, String> properties;

  public String version() { return "1.0.0"; }
  public void start(Map<String, String> given) { properties = given; }
  public void stop() {}
  public Class<WebhookTask> taskClass() { return WebhookTask.class; }
  public List<Map<String, String>> taskConfigs(int maxTasks) { return Collections.nCopies(maxTasks, properties); }

  public ConfigDef config() {
    return new ConfigDef()
        .define("webhook.url", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "The URL to post batches to.")
        .define("bug", ConfigDef.Type.STRING, "none", ConfigDef.ValidString.in("none", "commit-before-flush"),
            ConfigDef.Importance.LOW, "The mistake to make.");
  }

  public static class WebhookTask extends SinkTask {
    private static final int BATCH_RECORDS = 40;
    private final List<String> batch = new ArrayList<>();
    private Map<String, String> properties;

    public String version() { return "1.0.0"; }
    public void start(Map<String, String> given) { properties = given; }
    public void stop() { send(); }

    public void put(Collection<SinkRecord> records) {
      // After an exception, the worker delivers the records again, so they join the batch only afterwards.
      if (batch.size() >= BATCH_RECORDS) send();
      for (SinkRecord record : records) batch.add(String.valueOf(record.value()));
    }

    /** The worker commits the offsets of all records so far once this has returned. */
    public void flush(Map<TopicPartition, OffsetAndMetadata> offsets) {
      if (!"commit-before-flush".equals(properties.get("bug"))) send();
    }

    private void send() {
      if (batch.isEmpty()) return;
      try {
        var connection = (HttpURLConnection) URI.create(properties.get("webhook.url")).toURL().openConnection();
        connection.setDoOutput(true);
        connection.getOutputStream().write(String.join("\n", batch).getBytes(StandardCharsets.UTF_8));
        // This throws for an error status.
        connection.getInputStream().close();
        batch.clear();
      } catch (IOException error) {
        context.timeout(100);
        throw new RetriableException("The webhook failed", error);
      }
    }
  }
}
