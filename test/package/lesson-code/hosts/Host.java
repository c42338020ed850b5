package host;

import java.lang.reflect.InvocationTargetException;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import org.apache.kafka.common.errors.InterruptException;

/** Runs Java programs side by side. program-host.ts describes the protocol. */
public class Host {
  private record Program(String name, Map<String, String> env) {}

  private static final ThreadLocal<Program> CURRENT = new InheritableThreadLocal<>();

  /** Each program imports this class, which shadows java.lang.System. */
  public static class System {
    public static final Output out = new Output();

    public static String getenv(String name) {
      return CURRENT.get().env().get(name);
    }

    public static long currentTimeMillis() {
      return java.lang.System.currentTimeMillis();
    }
  }

  public static class Output {
    public void println(Object value) {
      report("out", String.valueOf(value));
    }

    public void printf(String format, Object... values) {
      println(format.formatted(values).strip());
    }
  }

  public static void main(String[] args) {
    var threads = new HashMap<String, Thread>();

    for (var input = new Scanner(java.lang.System.in); input.hasNextLine(); ) {
      var fields = input.nextLine().split("[\t=]");
      var env = new HashMap<String, String>();
      for (var i = 1; i < fields.length; i += 2) env.put(fields[i], fields[i + 1]);

      if (env.isEmpty()) {
        threads.get(fields[0]).interrupt();
      } else {
        threads.put(fields[0], new Thread(() -> run(new Program(fields[0], env))));
        threads.get(fields[0]).start();
      }
    }
    java.lang.System.exit(0);
  }

  private static void run(Program program) {
    CURRENT.set(program);

    try {
      var main = Class.forName(program.name() + ".Round").getMethod("main", String[].class);
      main.invoke(null, (Object) new String[0]);
      report("end", "");
    } catch (InvocationTargetException wrapper) {
      var error = wrapper.getCause();
      var isStopped = error instanceof InterruptException || error instanceof InterruptedException;
      report("end", isStopped ? "" : error.toString());
    } catch (ReflectiveOperationException error) {
      report("end", error.toString());
    }
  }

  private static void report(String kind, String text) {
    var line = String.join("\t", CURRENT.get().name(), kind, text.replace('\n', ' '));
    java.lang.System.out.println(line);
  }
}
