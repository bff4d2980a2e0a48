// Members of consumer groups (KIP-848) that stay while the brokers under them are replaced.
//   java -cp JARS LiveGroups.java HOST:PORT      and then commands, a line each:
//     change      members join and leave; one group is upgraded, and one upgraded and downgraded
//     same        the groups have the members and assignments of the last `change`, and these read and commit
// It answers each with a line `done`, or with `failed` after the reason.

import java.io.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

final class LiveGroups {
  static final String TOPIC = "live";
  static final int PARTITIONS = 6;
  static final Map<String, Object> MODERN = Map.of("group.protocol", "consumer");
  static final Map<String, Object> CLASSIC = Map.of("session.timeout.ms", 300_000, "heartbeat.interval.ms", 200);
  static final Map<String, List<KafkaConsumer<String, String>>> groups = new TreeMap<>();
  static final Map<String, Integer> read = new TreeMap<>();
  static String servers;
  static String before;
  static int sent = 0;

  public static void main(String[] args) throws Exception {
    servers = args[0];
    var commands = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = commands.readLine()) != null; ) {
      try (var admin = Admin.create(Map.of("bootstrap.servers", servers))) {
        if (line.equals("change")) change(admin);
        else same(admin);
        System.out.println("done");
      } catch (Throwable error) {
        System.out.println(error + "\nfailed");
      }
    }
    System.exit(0);
  }

  static void change(Admin admin) throws Exception {
    if (groups.isEmpty()) {
      admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1))).all().get();
      join("modern", Map.of("group.protocol", "consumer", "group.instance.id", "one")).subscribe(List.of(TOPIC));
      join("modern", MODERN).subscribe(new SubscriptionPattern("li.e"));
      for (String group : List.of("mixed", "classic")) join(group, CLASSIC).subscribe(List.of(TOPIC));
      settle(admin);
      join("mixed", MODERN).subscribe(List.of(TOPIC));
    }
    for (String group : groups.keySet()) join(group, MODERN).subscribe(List.of(TOPIC));
    settle(admin);
    for (var members : groups.values()) members.remove(members.size() - 1).close();
    settle(admin);
    before = look(admin);
  }

  static void same(Admin admin) throws Exception {
    try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
      for (int at = 0; at < PARTITIONS; at += 1) producer.send(new ProducerRecord<>(TOPIC, at, null, "" + sent++)).get();
    }
    until(() -> groups.keySet().stream().allMatch(group -> read.getOrDefault(group, 0) == sent));
    for (var members : groups.values()) members.forEach(KafkaConsumer::commitSync);
    settle(admin);
    String now = look(admin);
    if (!now.equals(before)) throw new AssertionError("before:\n" + before + "\nnow:\n" + now);
  }

  static KafkaConsumer<String, String> join(String group, Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", servers, "group.id", group, "auto.offset.reset", "earliest"));
    settings.putAll(more);
    var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    groups.computeIfAbsent(group, name -> new ArrayList<>()).add(consumer);
    return consumer;
  }

  static String look(Admin admin) throws Exception {
    var lines = new TreeSet<String>();
    for (var group : admin.describeConsumerGroups(groups.keySet()).all().get().values()) {
      for (var member : group.members()) {
        var partitions = member.assignment().topicPartitions().stream().map(String::valueOf).sorted().toList();
        lines.add("%s %s %s %s %s".formatted(group.groupId(), group.type(), member.consumerId(), member.groupInstanceId(), partitions));
      }
    }
    return String.join("\n", lines);
  }

  /** Until every group is stable, and its members own equal parts. */
  static void settle(Admin admin) throws Exception {
    until(() -> groups.values().stream().allMatch(all -> all.stream().allMatch(one -> one.assignment().size() == PARTITIONS / all.size()))
        && admin.describeConsumerGroups(groups.keySet()).all().get().values().stream().allMatch(group -> group.groupState().toString().equals("Stable")));
  }

  static void until(Callable<Boolean> isTrue) throws Exception {
    for (long end = System.nanoTime() + 90_000_000_000L; !isTrue.call(); ) {
      if (System.nanoTime() > end) throw new AssertionError("not settled; of " + sent + " records they have read " + read);
      groups.forEach((group, members) -> members.forEach(one -> read.merge(group, one.poll(Duration.ofMillis(20)).count(), Integer::sum)));
    }
  }
}
