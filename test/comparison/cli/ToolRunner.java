import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs Kafka's command-line tools in one JVM, which is twenty times faster than one JVM each.
 * Each input line is a main class and its arguments, separated by tabs. Each output line is the
 * exit code, then stdout and stderr in base64. If a tool bypasses Kafka's Exit class and stops
 * the JVM, the line starts with "exit" and the process's exit code applies.
 */
public class ToolRunner {
    private static final int TIMEOUT_SECONDS = 100;
    private static volatile CompletableFuture<Integer> ended;

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = System.out;
        Capture out = new Capture();
        Capture err = new Capture();
        System.setOut(new PrintStream(out, true));
        System.setErr(new PrintStream(err, true));
        // Block a tool that exits, because it might catch an exception.
        Exit.Procedure hold = (code, message) -> {
            ended.complete(code);
            while (true) LockSupport.park();
        };
        Exit.setExitProcedure(hold);
        Exit.setHaltProcedure(hold);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> answer(answers, "exit", out, err)));
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            out.begin();
            err.begin();
            int code = run(line.split("\t", -1));
            answer(answers, Integer.toString(code), out, err);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void answer(PrintStream answers, String code, Capture out, Capture err) {
        answers.println(code + " " + out.end() + " " + err.end());
        answers.flush();
    }

    private static int run(String[] words) throws Exception {
        ended = new CompletableFuture<>();
        Thread tool = new Thread(() -> call(words));
        tool.setDaemon(true);
        tool.start();
        try {
            return ended.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException late) {
            return -1;
        }
    }

    private static void call(String[] words) {
        CompletableFuture<Integer> own = ended;
        try {
            Object arguments = Arrays.copyOfRange(words, 1, words.length);
            Class.forName(words[0]).getMethod("main", String[].class).invoke(null, arguments);
            own.complete(0);
        } catch (InvocationTargetException thrown) {
            System.err.print("Exception in thread \"main\" ");
            thrown.getCause().printStackTrace();
            own.complete(1);
        } catch (ReflectiveOperationException unknown) {
            unknown.printStackTrace();
            own.complete(-1);
        }
    }

    /** All runs share one stream, because a tool may cache the first one that it sees. */
    private static class Capture extends OutputStream {
        private ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        @Override
        public synchronized void write(int value) {
            bytes.write(value);
        }

        @Override
        public synchronized void write(byte[] from, int at, int length) {
            bytes.write(from, at, length);
        }

        synchronized void begin() {
            bytes = new ByteArrayOutputStream();
        }

        synchronized String end() {
            return "=" + Base64.getEncoder().encodeToString(bytes.toByteArray());
        }
    }
}
