package example;

import java.net.*;
import java.nio.channels.SocketChannel;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.common.config.*;
import org.apache.kafka.common.config.ConfigDef.*;
import org.apache.kafka.connect.connector.*;
import org.apache.kafka.connect.data.*;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;

/** One plugin of each kind for `kafkette connect check`. */
public class CheckedPlugins {
  private static ConfigDef definition() {
    return new ConfigDef().define("length", Type.INT, 1, Range.atLeast(1), Importance.LOW, "");
  }

  /** Its validator performs `action` on `target`, which is a local port or a path. */
  public static class Probe extends SinkConnector {
    public ConfigDef config() {
      return definition()
          .define("action", Type.STRING, "", Importance.LOW, "")
          .define("target", Type.STRING, "", Importance.LOW, "")
          .define("pin", Type.PASSWORD, "", Importance.LOW, "");
    }

    public Config validate(Map<String, String> settings) {
      System.out.println(settings);
      if (settings.containsKey("pin")) throw new ConfigException("wrong: " + settings.get("pin"));
      try {
        perform(settings.getOrDefault("action", ""), settings.get("target"));
      } catch (Exception ignored) {
        // The check must notice a blocked connection that the validator does not report.
      }
      return super.validate(settings);
    }

    private static Object perform(String action, String target) throws Exception {
      switch (action) {
        case "socket" -> new Socket("127.0.0.1", Integer.parseInt(target)).close();
        case "lookup" -> new Socket("localhost", Integer.parseInt(target)).close();
        case "channel" -> SocketChannel.open(new InetSocketAddress("127.0.0.1", Integer.parseInt(target))).close();
        case "thread" -> Executors.newSingleThreadExecutor().submit(() -> perform("socket", target)).get();
        case "process" -> new ProcessBuilder("true").start();
        case "own name" -> InetAddress.getLocalHost();
        case "exit" -> System.exit(0);
        case "hang" -> {
          Files.writeString(Path.of(target), String.valueOf(ProcessHandle.current().pid()));
          new Semaphore(0).acquireUninterruptibly();
        }
        default -> {}
      }
      return null;
    }

    public String version() { return "1.2"; }
    public void start(Map<String, String> settings) {}
    public Class<? extends Task> taskClass() { return null; }
    public List<Map<String, String>> taskConfigs(int count) { return List.of(); }
    public void stop() {}
  }

  public static class Shorten<R extends ConnectRecord<R>> implements Transformation<R>, Predicate<R> {
    public ConfigDef config() { return definition(); }
    public void configure(Map<String, ?> settings) {}
    public String version() { return "1.2"; }
    public R apply(R record) { return record; }
    public boolean test(R record) { return true; }
    public void close() {}
  }

  /** Like many converters, it has no ConfigDef. */
  public static class Xml implements Converter {
    public void configure(Map<String, ?> settings, boolean isKey) {
      if (!settings.containsKey("root")) throw new ConfigException("no root element");
    }

    public byte[] fromConnectData(String topic, Schema schema, Object value) { return null; }
    public SchemaAndValue toConnectData(String topic, byte[] bytes) { return null; }
  }
}
