// Apache Kafka's Java consumer with group.protocol=consumer: prints `ok NAME` or `FAILED NAME` for each check.
//   java -cp JARS Members.java HOST:PORT,... [disabled]

import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.serialization.*;

final class Members {
  interface Act {
    void run() throws Exception;
  }

  static final Map<String, Object> CLASSIC = Map.of("group.protocol", "classic", "heartbeat.interval.ms", 100);
  static String servers;
  static Admin admin;
  static KafkaProducer<String, String> producer;
  static int failures = 0;
  static final List<Member> live = new ArrayList<>();
  static final List<String> sent = new ArrayList<>();
  static final List<String> read = new ArrayList<>();

  /** One consumer; all are polled in turn on one thread. */
  static final class Member implements ConsumerRebalanceListener {
    final KafkaConsumer<String, String> consumer;
    final boolean isCooperative;
    int revoked = 0;

    Member(String group, Map<String, Object> more) {
      Map<String, Object> settings = new HashMap<>(Map.of(
          "bootstrap.servers", servers, "auto.offset.reset", "earliest", "group.id", group, "group.protocol", "consumer"));
      settings.putAll(more);
      isCooperative = more.toString().contains("Cooperative");
      consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
      live.add(this);
    }

    Member of(String... topics) {
      consumer.subscribe(List.of(topics), this);
      return this;
    }

    int owns() {
      return consumer.assignment().size();
    }

    void leave() {
      live.remove(this);
      consumer.close();
    }

    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      revoked += partitions.size();
      // A cooperative member reads on during a rebalance, after its automatic commit.
      if (isCooperative) consumer.commitSync();
    }

    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      revoked += partitions.size();
    }
  }

  public static void main(String[] args) throws Exception {
    servers = args[0];
    admin = Admin.create(Map.of("bootstrap.servers", servers));
    producer = new KafkaProducer<>(Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer());

    if (args.length > 1) {
      check("without group.version, a member is refused",
          () -> refused(UnsupportedVersionException.class, new Member("early", Map.of()).of("orders")));
      System.exit(failures);
    }
    check("members share a topic; only moving partitions are revoked; nothing is read twice", () -> {
      create("orders");
      var anna = new Member("billing", Map.of()).of("orders");
      until("orders", () -> anna.owns() == 6);
      var bert = new Member("billing", Map.of()).of("orders");
      until("orders", () -> anna.owns() == 3 && bert.owns() == 3);
      var group = describe("billing");
      same(List.of(GroupType.CONSUMER, "uniform", 2), List.of(group.type(), group.partitionAssignor(), group.members().size()));
      bert.leave();
      until("orders", () -> anna.owns() == 6);
      same(3, anna.revoked);
      everythingIsReadOnce();
    });
    check("the range assignor gives a member the same partitions of two topics", () -> {
      create("left");
      create("right");
      var range = Map.<String, Object>of("group.remote.assignor", "range");
      var anna = new Member("joins", range).of("left", "right");
      var bert = new Member("joins", range).of("left", "right");
      until("left", () -> anna.owns() == 6 && bert.owns() == 6);
      same(3L, anna.consumer.assignment().stream().map(TopicPartition::partition).distinct().count());
    });
    check("a regular expression also finds a topic that is created later", () -> {
      create("log-a");
      var anna = new Member("logs", Map.of());
      anna.consumer.subscribe(new SubscriptionPattern("log-.*"));
      until("log-a", () -> anna.owns() == 6);
      create("log-b");
      until("log-b", () -> anna.owns() == 12);
      everythingIsReadOnce();
    });
    check("a static member comes back without a rebalance", () -> {
      create("static");
      var one = Map.<String, Object>of("group.instance.id", "one");
      var first = new Member("static", one).of("static");
      var other = new Member("static", Map.of()).of("static");
      until("static", () -> first.owns() == 3 && other.owns() == 3);
      int epoch = describe("static").groupEpoch().get();
      first.leave();
      var second = new Member("static", one).of("static");
      until("static", () -> second.owns() == 3);
      same(epoch, describe("static").groupEpoch().get());
      everythingIsReadOnce();
      refused(UnreleasedInstanceIdException.class, new Member("static", one).of("static"));
    });
    for (String assignor : List.of("RangeAssignor", "CooperativeStickyAssignor")) {
      check("a classic group with " + assignor + " is upgraded and downgraded while it reads", () -> {
        create(assignor);
        Map<String, Object> classic = new HashMap<>(CLASSIC);
        classic.put("partition.assignment.strategy", "org.apache.kafka.clients.consumer." + assignor);
        var old = new Member(assignor, classic).of(assignor);
        until(assignor, () -> old.owns() == 6);
        var modern = new Member(assignor, Map.of()).of(assignor);
        until(assignor, () -> old.owns() == 3 && modern.owns() == 3);
        same(GroupType.CONSUMER, describe(assignor).type());
        var late = new Member(assignor, classic).of(assignor);
        until(assignor, () -> old.owns() == 2 && modern.owns() == 2 && late.owns() == 2);
        modern.leave();
        until(assignor, () -> old.owns() == 3 && late.owns() == 3);
        same(GroupType.CLASSIC, describe(assignor).type());
        everythingIsReadOnce();
      });
    }
    check("a member that closes without leaving is removed after the group's own session timeout", () -> {
      var timeout = new AlterConfigOp(new ConfigEntry("consumer.session.timeout.ms", "3000"), AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, "hasty"), List.of(timeout))).all().get();
      var first = new Member("hasty", Map.of("group.instance.id", "one")).of("orders");
      until("orders", () -> first.owns() == 6);
      first.leave();
      var second = new Member("hasty", Map.of()).of("orders");
      until("orders", () -> second.owns() == 6);
    });
    check("an unknown assignor and an invalid expression are refused", () -> {
      refused(UnsupportedAssignorException.class, new Member("wrong", Map.of("group.remote.assignor", "sticky")).of("orders"));
      var anna = new Member("wrong", Map.of());
      anna.consumer.subscribe(new SubscriptionPattern("(?=a)"));
      refused(InvalidRegularExpression.class, anna);
    });
    System.exit(failures > 0 ? 1 : 0);
  }

  static void create(String topic) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 6, (short) 3))).all().get();
  }

  static ConsumerGroupDescription describe(String group) throws Exception {
    return admin.describeConsumerGroups(List.of(group)).all().get().get(group);
  }

  /** Polls all members until the condition holds, while records are written to `topic`, unless that is null. */
  static void until(String topic, Callable<Boolean> isTrue) throws Exception {
    for (long end = System.nanoTime() + 30_000_000_000L; !isTrue.call(); ) {
      if (System.nanoTime() > end) throw new AssertionError("they own " + live.stream().map(Member::owns).toList());
      if (topic != null) {
        producer.send(new ProducerRecord<>(topic, sent.size() % 6, null, "" + sent.size())).get();
        sent.add("" + sent.size());
      }
      for (var member : live) member.consumer.poll(Duration.ofMillis(20)).forEach(record -> read.add(record.value()));
    }
  }

  static void everythingIsReadOnce() throws Exception {
    until(null, () -> read.containsAll(sent));
    same(sent.size(), read.size());
  }

  static void refused(Class<? extends Exception> kind, Member member) throws Exception {
    try {
      until(null, () -> false);
    } catch (KafkaException error) {
      same(kind, error.getClass());
    }
    member.leave();
  }

  static void same(Object want, Object got) {
    if (!Objects.equals(want, got)) throw new AssertionError("wanted " + want + ", got " + got);
  }

  static void check(String name, Act act) {
    long begin = System.nanoTime();
    try {
      act.run();
      System.out.printf("ok      Java: %s (%d ms)%n", name, (System.nanoTime() - begin) / 1_000_000);
    } catch (Throwable error) {
      failures += 1;
      System.out.println("FAILED  Java: " + name);
      error.printStackTrace(System.out);
    }
    for (var member : List.copyOf(live)) member.leave();
    sent.clear();
    read.clear();
  }
}
