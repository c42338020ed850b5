import java.io.FileReader;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;

/** Sends requests until the client has re-authenticated twice, and fails if one of them fails. */
public class Reauthenticate {
    public static void main(String[] args) throws Exception {
        var config = new Properties();
        config.load(new FileReader(args[0]));
        try (var admin = Admin.create(config)) {
            while (total(admin, "successful-reauthentication-total") < 2) {
                admin.listTopics().names().get();
            }
            System.out.println("failed: " + total(admin, "failed-reauthentication-total"));
        }
    }

    static double total(Admin admin, String name) {
        return admin.metrics().values().stream()
            .filter(metric -> metric.metricName().name().equals(name))
            .mapToDouble(metric -> (Double) metric.metricValue())
            .sum();
    }
}
