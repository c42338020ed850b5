import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;

/** Prints, for each list of rules, the name of each principal or null. Invalid rules give null. */
public class ShortNames {
    public record Input(String realm, List<String> principals, List<List<String>> rules) {}

    public static void main(String[] args) throws Exception {
        var json = new ObjectMapper();
        var input = json.readValue(System.in, Input.class);
        var results = new LinkedHashMap<String, List<String>>();
        for (var rules : input.rules()) results.put(String.join(",", rules), names(input, rules));
        System.out.write(json.writeValueAsBytes(results));
        System.out.flush();
    }

    static List<String> names(Input input, List<String> rules) {
        KerberosShortNamer namer;
        try {
            namer = KerberosShortNamer.fromUnparsedRules(input.realm(), rules);
        } catch (IllegalArgumentException error) {
            return null;
        }
        var names = new ArrayList<String>();
        for (var principal : input.principals()) {
            try {
                names.add(namer.shortName(KerberosName.parse(principal)));
            } catch (Exception error) {
                names.add(null);
            }
        }
        return names;
    }
}
