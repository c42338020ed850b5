import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/** Reads lines of a URL-encoded pattern and its texts, and prints Java's results as JSON lines. */
public class PatternVectors {
  public static void main(String[] arguments) {
    new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> {
      List<String> fields = Arrays.stream(line.split(" ", -1))
          .map(field -> URLDecoder.decode(field, StandardCharsets.UTF_8)).toList();
      String outcome = outcome(fields.get(0), fields.subList(1, fields.size()));
      System.out.println("{\"pattern\":" + json(fields.get(0)) + "," + outcome + "}");
    });
  }

  private static String outcome(String source, List<String> texts) {
    Pattern pattern;
    try {
      pattern = Pattern.compile(source);
    } catch (PatternSyntaxException error) {
      return "\"error\":" + json(error.getMessage());
    }
    String replacement = "<$0";
    for (int group = 1; group <= pattern.matcher("").groupCount(); group++) {
      replacement += "|$" + group;
    }
    replacement += ">";
    List<String> results = new ArrayList<>();
    for (String text : texts) {
      results.add(List.of(
          json(text),
          pattern.matcher(text).matches(),
          json(pattern.matcher(text).replaceFirst(replacement)),
          Arrays.stream(pattern.split(text)).map(PatternVectors::json).toList()).toString());
    }
    return "\"replacement\":" + json(replacement) + ",\"results\":" + results;
  }

  private static String json(String text) {
    return text.chars()
        .mapToObj(unit -> String.format("\\u%04x", unit))
        .collect(Collectors.joining("", "\"", "\""));
  }
}
