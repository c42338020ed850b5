import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

/** Reads one JSON array [reader, writer] per line, and prints Apache Avro's verdict for each. */
public class AvroChecker {
  public static void main(String[] args) throws Exception {
    var json = new ObjectMapper();
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    for (String line; (line = in.readLine()) != null; ) {
      String[] texts = json.readValue(line, String[].class);
      out.println(json.writeValueAsString(check(parse(texts[0]), parse(texts[1]))));
    }
    out.flush();
  }

  /** Parses like Confluent's registry does for a new schema. Returns null if it is invalid. */
  static Schema parse(String text) {
    try {
      return new Schema.Parser(NameValidator.STRICT_VALIDATOR).setValidateDefaults(true).parse(text);
    } catch (RuntimeException error) {
      return null;
    }
  }

  static Map<String, Object> check(Schema reader, Schema writer) {
    var texts = List.of(reader == null ? "invalid" : reader.toString(), writer == null ? "invalid" : writer.toString());
    return Map.of("texts", texts, "errors", reader == null || writer == null ? List.of() : errors(reader, writer));
  }

  static List<List<String>> errors(Schema reader, Schema writer) {
    try {
      return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getResult().getIncompatibilities().stream()
          .map(each -> List.of(each.getType().name(), each.getLocation(), each.getMessage()))
          .toList();
    } catch (AvroRuntimeException error) {
      if (!error.getMessage().contains("matches multiple fields")) throw error;
      return List.of(List.of("AMBIGUOUS_FIELD_ALIAS"));
    }
  }
}
