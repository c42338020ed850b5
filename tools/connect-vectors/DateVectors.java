import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.text.SimpleDateFormat;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;

/** Formats timestamps with each pattern in dates.txt, and parses the inputs listed below it. */
final class DateVectors {
    private static final List<Long> TIMES = List.of(0L, -1L, 1717245296789L, 1735603199999L, 1704067200000L,
        951827696005L, 32503680000000L, -2208988800000L, 1709164800000L, 1767225599000L);

    static void write(Path cases, Path out) throws Exception {
        ObjectNode all = Encoder.JSON.objectNode();
        ArrayNode times = all.putArray("times");
        TIMES.forEach(times::add);
        ArrayNode patterns = all.putArray("patterns");
        SimpleDateFormat format = null;
        ObjectNode parsed = null;
        for (String line : Files.readAllLines(cases)) {
            if (line.startsWith("#") || line.isBlank()) continue;
            if (line.startsWith("  ")) {
                String text = line.substring(2);
                try {
                    parsed.put(text, format.parse(text).getTime());
                } catch (ParseException error) {
                    parsed.putNull(text);
                }
                continue;
            }
            ObjectNode node = patterns.addObject().put("pattern", line);
            try {
                format = new SimpleDateFormat(line, Locale.ENGLISH);
            } catch (IllegalArgumentException error) {
                node.put("error", error.getMessage());
                continue;
            }
            format.setTimeZone(TimeZone.getTimeZone("UTC"));
            ArrayNode texts = node.putArray("texts");
            for (long time : TIMES) texts.add(format.format(new Date(time)));
            parsed = node.putObject("parsed");
        }
        Files.writeString(out.resolve("dates.json"), Encoder.lines(all));
    }
}
