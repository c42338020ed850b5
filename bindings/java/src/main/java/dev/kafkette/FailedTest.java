package dev.kafkette;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Adds a cluster's diagnosis to the exception of a test, where every report shows it. */
record FailedTest(ExtensionContext context, Throwable error) {
  private static final int MAX_FAILURE_CHARS = 65_536;
  private static final int MAX_CAUSES = 20;
  private static final List<String> ASSUMPTIONS =
      List.of(
          "org.opentest4j.TestAbortedException", "org.junit.internal.AssumptionViolatedException");

  /** Does nothing for a failed assumption. */
  void explain(Kafkette kafka, boolean isConcurrent) {
    if (isAborted() || kafka.engine.isStopped) {
      return;
    }

    String name = nameOf(context);
    var arguments = Map.of("test", name, "failure", messages(), "concurrent", isConcurrent);
    attach(kafka.diagnosisText(arguments));
  }

  boolean isAborted() {
    return Stream.<Class<?>>iterate(error.getClass(), Objects::nonNull, Class::getSuperclass)
        .anyMatch(type -> ASSUMPTIONS.contains(type.getName()));
  }

  static String nameOf(ExtensionContext context) {
    List<String> names = new ArrayList<>();
    for (var each = context; each.getParent().isPresent(); each = each.getParent().get()) {
      names.add(0, each.getDisplayName());
    }
    return String.join(" > ", names);
  }

  private String messages() {
    String text =
        Stream.iterate(error, Objects::nonNull, Throwable::getCause)
            .limit(MAX_CAUSES)
            .map(Throwable::toString)
            .collect(Collectors.joining("\n"));
    return text.substring(0, Math.min(text.length(), MAX_FAILURE_CHARS));
  }

  private void attach(String text) {
    if (text.isEmpty()) {
      return;
    }

    // Kafka's clients throw shared instances, which may have the note of an earlier test.
    for (Throwable suppressed : error.getSuppressed()) {
      if (suppressed instanceof Note note) {
        note.add(context.getUniqueId(), text);
        return;
      }
    }

    Note note = new Note();
    note.add(context.getUniqueId(), text);
    error.addSuppressed(note);
    // An exception can disable suppression.
    if (error.getSuppressed().length == 0) {
      System.err.println(text);
    }
  }

  /** A suppressed exception that prints only its text. */
  private static final class Note extends Exception {
    private static final long serialVersionUID = 1L;

    private String testId;
    private String text;

    Note() {
      super(null, null, false, false);
    }

    synchronized void add(String id, String more) {
      text = id.equals(testId) ? text + "\n" + more : more;
      testId = id;
    }

    @Override
    public synchronized String getMessage() {
      return text;
    }

    @Override
    public String toString() {
      return getMessage();
    }
  }
}
