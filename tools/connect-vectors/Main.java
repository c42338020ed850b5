import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Records the results of Kafka's transforms, predicates and converters as test vectors. */
public final class Main {
    /** The arguments are the input and output directories. */
    public static void main(String[] parameters) throws Exception {
        Path out = Path.of(parameters[1]);
        Files.createDirectories(out.resolve("transforms"));
        TransformVectors.write(Path.of(parameters[0], "transforms.txt"), out.resolve("transforms"));
        ConverterVectors.write(Path.of(parameters[0], "converters.txt"), out);
        DefinitionVectors.write(Path.of(parameters[0], "transforms.txt"), out);
        DateVectors.write(Path.of(parameters[0], "dates.txt"), out);
    }

    /** `spec=a:int8;replace.null.with.default=false` */
    static Map<String, String> settings(String text) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String pair : text.split(";")) {
            int equals = pair.indexOf('=');
            if (equals >= 0) settings.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        return settings;
    }
}
