import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;

/** Reads client configs by name as JSON, and prints "ok" or the error for each. */
public class Logins {
    public static void main(String[] args) throws Exception {
        var json = new ObjectMapper();
        Map<String, Map<String, Object>> configs = json.readValue(System.in, new TypeReference<>() {});
        var urls = configs.values().stream().map(each -> "" + each.get("sasl.oauthbearer.token.endpoint.url"));
        System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls", String.join(",", urls.toList()));
        var results = new LinkedHashMap<String, KafkaFuture<?>>();
        configs.forEach((name, config) -> results.put(name, Admin.create(config).listTopics().names()));
        var outcomes = new LinkedHashMap<String, String>();
        for (var result : results.entrySet()) {
            try {
                result.getValue().get();
                outcomes.put(result.getKey(), "ok");
            } catch (ExecutionException error) {
                outcomes.put(result.getKey(), error.getCause().toString());
            }
        }
        System.out.println(json.writeValueAsString(outcomes));
        System.exit(0);
    }
}
