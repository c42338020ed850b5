package org.apache.kafka.connect.runtime.distributed;

// Prints the messages and assignments of Kafka's Connect group classes as JSON, for
// test/vectors/connect-group.json. It is in their package to access package-private members.
// Usage:
//   javac -cp "JARS/*" -d OUT GroupRecorder.java
//   java -cp "JARS/*:OUT" org.apache.kafka.connect.runtime.distributed.GroupRecorder

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.runtime.TargetState;
import org.apache.kafka.connect.runtime.distributed.WorkerCoordinator.ConnectorsAndTasks;
import org.apache.kafka.connect.storage.ClusterConfigState;
import org.apache.kafka.connect.util.ConnectorTaskId;

public class GroupRecorder {
    private static final int MAX_DELAY = 300_000;

    public static void main(String[] args) {
        System.out.println("{\"codec\":{" + codec() + "},\"histories\":[");
        int count = 60;
        for (int seed = 1; seed <= count; seed++) {
            System.out.println(new History(seed).run() + (seed < count ? "," : ""));
        }
        System.out.println("]}");
    }

    private static String codec() {
        List<ConnectorTaskId> tasks = List.of(new ConnectorTaskId("a", 0), new ConnectorTaskId("b", 1),
            new ConnectorTaskId("a", 2));
        ExtendedAssignment full = new ExtendedAssignment((short) 1, (short) 0, "leader-1", "http://h:8083/", 7,
            List.of("a"), tasks, List.of("c"), List.of(new ConnectorTaskId("c", 0)), 1234);
        ExtendedAssignment full2 = new ExtendedAssignment((short) 2, (short) 1, "leader-1", "http://h:8083/", 7,
            List.of(), List.of(), List.of(), List.of(), 0);
        String url = "http://w:8083/";
        Map<String, ByteBuffer> all = new LinkedHashMap<>();
        all.put("metadata0", ConnectProtocol.serializeMetadata(new ConnectProtocol.WorkerState(url, 5)));
        all.put("metadata1", IncrementalCooperativeConnectProtocol.serializeMetadata(
            new ExtendedWorkerState(url, 5, full), false));
        all.put("metadata2", IncrementalCooperativeConnectProtocol.serializeMetadata(
            new ExtendedWorkerState(url, -1, null), true));
        all.put("assignment0", ConnectProtocol.serializeAssignment(new ConnectProtocol.Assignment(
            (short) 0, "leader-1", "http://h:8083/", 7, List.of("a"), tasks)));
        all.put("assignment1", IncrementalCooperativeConnectProtocol.serializeAssignment(full, false));
        all.put("assignment2", IncrementalCooperativeConnectProtocol.serializeAssignment(full2, true));
        List<String> fields = new ArrayList<>();
        all.forEach((name, buffer) -> {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.duplicate().get(bytes);
            fields.add("\"" + name + "\":\"" + HexFormat.of().formatHex(bytes) + "\"");
        });
        return String.join(",", fields);
    }

    /** Simulates workers joining and leaving while connectors are created. Records only counts. */
    private static class History {
        private final Random random;
        private final ManualTime time = new ManualTime();
        private final IncrementalCooperativeAssignor assignor =
            new IncrementalCooperativeAssignor(new LogContext(), time, MAX_DELAY);
        private final TreeMap<String, ConnectorsAndTasks> members = new TreeMap<>();
        private final TreeMap<String, Integer> connectors = new TreeMap<>();
        private final List<String> steps = new ArrayList<>();
        private int generation = 0;
        private int lastCompleted = -1;
        private int workers = 0;

        History(int seed) {
            random = new Random(seed);
        }

        String run() {
            join();
            create(1 + random.nextInt(6));
            create(random.nextInt(6));
            round(null);
            for (int i = 0; i < 14; i++) step();
            return "[" + String.join(",\n ", steps) + "]";
        }

        private void step() {
            int draw = random.nextInt(10);
            if (draw < 3) {
                create(random.nextInt(7));
            } else if (draw < 6) {
                join();
            } else if (draw < 8 && members.size() > 1) {
                String worker = new ArrayList<>(members.keySet()).get(random.nextInt(members.size()));
                members.remove(worker);
                steps.add("{\"leave\":\"" + worker + "\"}");
            } else {
                int ms = random.nextInt(400_000);
                time.now += ms;
                steps.add("{\"advance\":" + ms + "}");
            }
            String deaf = random.nextInt(8) == 0
                ? new ArrayList<>(members.keySet()).get(random.nextInt(members.size())) : null;
            for (int rounds = 0; rounds < 4 && round(rounds == 0 ? deaf : null); rounds++) { }
        }

        private void create(int tasks) {
            String name = String.format("c%02d", connectors.size());
            connectors.put(name, tasks);
            steps.add("{\"create\":\"" + name + "\",\"tasks\":" + tasks + "}");
        }

        private void join() {
            String worker = String.format("w%02d", workers++);
            members.put(worker, new ConnectorsAndTasks.Builder().build());
            steps.add("{\"join\":\"" + worker + "\"}");
        }

        /** Returns true if a revocation forces another rebalance. `deaf` misses its assignment. */
        private boolean round(String deaf) {
            generation++;
            // The assignor retains and modifies its input.
            Map<String, ConnectorsAndTasks> reported = new TreeMap<>();
            members.forEach((worker, work) -> reported.put(worker,
                new ConnectorsAndTasks.Builder().with(work.connectors(), work.tasks()).build()));
            IncrementalCooperativeAssignor.ClusterAssignment given =
                assignor.performTaskAssignment(state(), lastCompleted, generation, reported);
            lastCompleted = generation;
            List<String> counts = new ArrayList<>();
            boolean revoked = false;
            for (String worker : members.keySet()) {
                Collection<String> newConnectors = given.newlyAssignedConnectors(worker);
                Collection<ConnectorTaskId> newTasks = given.newlyAssignedTasks(worker);
                Collection<String> oldConnectors = given.newlyRevokedConnectors(worker);
                Collection<ConnectorTaskId> oldTasks = given.newlyRevokedTasks(worker);
                counts.add("[" + newConnectors.size() + "," + newTasks.size() + "," + oldConnectors.size() + ","
                    + oldTasks.size() + "]");
                if (worker.equals(deaf)) continue;
                revoked |= !oldConnectors.isEmpty() || !oldTasks.isEmpty();
                List<String> ownConnectors = new ArrayList<>(members.get(worker).connectors());
                List<ConnectorTaskId> ownTasks = new ArrayList<>(members.get(worker).tasks());
                ownConnectors.removeAll(oldConnectors);
                ownTasks.removeAll(oldTasks);
                ownConnectors.addAll(newConnectors);
                ownTasks.addAll(newTasks);
                members.put(worker, new ConnectorsAndTasks.Builder().with(ownConnectors, ownTasks).build());
            }
            steps.add("{\"round\":[" + String.join(",", counts) + "],\"delay\":" + assignor.delay
                + (deaf == null ? "" : ",\"deaf\":\"" + deaf + "\"") + "}");
            return revoked;
        }

        private ClusterConfigState state() {
            Map<String, Map<String, String>> configs = new HashMap<>();
            Map<String, TargetState> targets = new HashMap<>();
            Map<ConnectorTaskId, Map<String, String>> tasks = new HashMap<>();
            connectors.forEach((name, count) -> {
                configs.put(name, Map.of());
                targets.put(name, TargetState.STARTED);
                for (int i = 0; i < count; i++) tasks.put(new ConnectorTaskId(name, i), Map.of());
            });
            return new ClusterConfigState(1, null, new HashMap<>(connectors), configs, targets, tasks, Map.of(), Map.of(),
                Map.of(), Set.of(), Set.of());
        }
    }

    private static class ManualTime implements Time {
        long now = 1_000_000;

        public long milliseconds() {
            return now;
        }

        public long nanoseconds() {
            return now * 1_000_000;
        }

        public void sleep(long ms) {
            now += ms;
        }

        public void waitObject(Object object, Supplier<Boolean> condition, long deadline) {
            throw new UnsupportedOperationException();
        }
    }
}
