import java.util.List;
import org.opensearch.common.settings.Settings;
import org.opensearch.env.Environment;
import org.opensearch.node.Node;
import org.opensearch.transport.Netty4Plugin;

/** Runs one node on loopback. Arguments: HOME HTTP_PORT TRANSPORT_PORT [NAME=VALUE]... */
public class OpenSearchNode extends Node {
  private OpenSearchNode(Settings settings) {
    super(new Environment(settings, null), List.of(Netty4Plugin.class), true);
  }

  public static void main(String[] args) throws Exception {
    var settings = Settings.builder();
    settings.put("node.name", "test");
    settings.put("discovery.type", "single-node");
    settings.put("cluster.routing.allocation.disk.threshold_enabled", false);
    settings.put("network.host", "127.0.0.1");
    settings.put("path.home", args[0]);
    settings.put("http.port", args[1]);
    settings.put("transport.port", args[2]);
    for (var setting : List.of(args).subList(3, args.length)) {
      var parts = setting.split("=", 2);
      settings.put(parts[0], parts[1]);
    }
    new OpenSearchNode(settings.build()).start();
    Thread.currentThread().join();
  }
}
