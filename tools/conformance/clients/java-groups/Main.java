import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Tests both group protocols (KIP-848). Prints one line per step; exits with 1 on failure. */
public final class Main {
  private static final long LIMIT_MS = 60_000;
  private static final int PARTITIONS = 4;
  private final String bootstrap;
  private final String topic = "java-groups-" + ProcessHandle.current().pid();
  private final String group = topic + "-group";
  private final Admin admin;
  private final List<KafkaConsumer<String, String>> members = new ArrayList<>();

  private Main(String bootstrap) {
    this.bootstrap = bootstrap;
    admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
  }

  public static void main(String[] args) {
    Main main = new Main(args[0]);
    Map<String, Callable<?>> steps = new LinkedHashMap<>();
    steps.put("classic", main::classicStep);
    steps.put("upgrade", main::upgradeStep);
    steps.put("downgrade", main::downgradeStep);
    steps.put("expression", main::expressionStep);
    steps.forEach(
        (name, step) -> {
          try {
            step.call();
            System.out.println(name + " ok");
          } catch (Exception error) {
            System.out.println(name + " failed: " + error);
            System.exit(1);
          }
        });
    System.exit(0);
  }

  private Object classicStep() throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1))).all().get();
    join(group, "classic").subscribe(List.of(topic));
    return settle(1, "Classic");
  }

  /** The first consumer-protocol member upgrades the group while a classic member remains. */
  private Object upgradeStep() throws Exception {
    join(group, "consumer").subscribe(List.of(topic));
    return settle(2, "Consumer");
  }

  private Object downgradeStep() throws Exception {
    members.remove(1).close();
    settle(1, "Classic");
    members.remove(0).close();
    return null;
  }

  private Object expressionStep() throws Exception {
    join(group + "-2", "consumer").subscribe(new SubscriptionPattern(topic + ".*"));
    settle(1, null);
    members.remove(0).close();
    join(group + "-3", "consumer").subscribe(new SubscriptionPattern("a**"));
    try {
      settle(1, null);
    } catch (InvalidRegularExpression expected) {
      return null;
    }
    throw new IllegalStateException("a** was taken for an expression");
  }

  private KafkaConsumer<String, String> join(String to, String protocol) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", bootstrap);
    settings.put("group.id", to);
    settings.put("group.protocol", protocol);
    if (protocol.equals("classic")) {
      settings.put("partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
      settings.put("heartbeat.interval.ms", 500);
    }
    KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    members.add(consumer);
    return consumer;
  }

  /** Polls until all members have partitions, each with one owner, then checks the group type. */
  private Object settle(int count, String type) throws Exception {
    long end = System.currentTimeMillis() + LIMIT_MS;
    while (System.currentTimeMillis() < end) {
      Set<TopicPartition> owned = new HashSet<>();
      int sum = 0;
      boolean isShared = members.size() == count;
      for (KafkaConsumer<String, String> member : members) {
        member.poll(Duration.ofMillis(50));
        owned.addAll(member.assignment());
        sum += member.assignment().size();
        isShared &= !member.assignment().isEmpty();
      }
      if (!isShared || sum != PARTITIONS || owned.size() != PARTITIONS) continue;
      if (type == null || type.equals(typeOfGroup())) return null;
    }
    throw new IllegalStateException("no " + type + " group of " + count + " in time");
  }

  private String typeOfGroup() throws Exception {
    return admin.listGroups().all().get().stream()
        .filter(listed -> listed.groupId().equals(group))
        .map(listed -> listed.type().map(Object::toString).orElse(""))
        .findFirst()
        .orElse("");
  }
}
