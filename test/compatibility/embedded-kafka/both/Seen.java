package judge;

import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Prints what a test sees, as lines that `run` compares. */
class Seen {
  static final String BROKERS = "spring.embedded.kafka.brokers";
  private static final List<String> ADDRESSES = new ArrayList<>();
  private static final List<String> SETTINGS = List.of(
      "num.partitions", "default.replication.factor", "min.insync.replicas", "auto.create.topics.enable",
      "delete.topic.enable", "group.initial.rebalance.delay.ms", "offsets.topic.replication.factor",
      "offsets.topic.num.partitions", "message.max.bytes", "log.retention.hours", "log.segment.delete.delay.ms",
      "group.min.session.timeout.ms", "log.cleanup.policy");

  static void print(String name, Object value) {
    System.out.println("seen " + name + ": " + value);
  }

  /** Ports differ from run to run, so clusters are numbered as they appear. */
  static String cluster(String address) {
    if (address == null) return "none";
    if (!ADDRESSES.contains(address)) ADDRESSES.add(address);
    return "cluster " + ADDRESSES.indexOf(address) + " of " + address.split(",").length;
  }

  static AdminClient admin(String address) {
    return AdminClient.create(Map.<String, Object>of("bootstrap.servers", address));
  }

  /** Spring's KRaft brokers learn of the annotation's topics a little after their creation, so those are awaited. */
  static void topics(String name, String address, String... awaited) throws Exception {
    try (var admin = admin(address)) {
      var shapes = new TreeMap<String, String>();
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
      do {
        try {
          for (var topic : describe(admin, admin.listTopics().names().get())) {
            shapes.put(topic.name(), topic.partitions().size() + "x" + topic.partitions().get(0).replicas().size());
          }
        } catch (ExecutionException failure) {
          if (!(failure.getCause() instanceof UnknownTopicOrPartitionException)) throw failure;
        }
      } while (!shapes.keySet().containsAll(List.of(awaited)) && System.nanoTime() < deadline);
      print(name + " topics", shapes);
    }
  }

  /** kafka-clients has renamed the method in 3.1, and has removed the old name in 4.0. */
  @SuppressWarnings("unchecked")
  private static Collection<TopicDescription> describe(AdminClient admin, Set<String> names) throws Exception {
    String name = isBefore("2.8") ? "all" : "allTopicNames";
    Object described = DescribeTopicsResult.class.getMethod(name).invoke(admin.describeTopics(names));
    return ((Future<Map<String, TopicDescription>>) described).get().values();
  }

  /** Compares the release of Spring Kafka, whose numbers have one digit. */
  static boolean isBefore(String release) {
    return System.getProperty("spring-kafka").compareTo(release) < 0;
  }

  static void brokers(String name, String address) throws Exception {
    try (var admin = admin(address)) {
      print(name + " ids", Arrays.toString(admin.describeCluster().nodes().get().stream().mapToInt(it -> it.id()).sorted().toArray()));
      Config config = settings(address);
      for (String setting : SETTINGS) {
        // Kafka has raised this default in 2.5.
        if (setting.equals("message.max.bytes") && isBefore("2.5")) continue;
        print(name + " " + setting, config.get(setting).value());
      }
    }
  }

  static Config settings(String address) throws Exception {
    try (var admin = admin(address)) {
      var broker = new ConfigResource(ConfigResource.Type.BROKER, "0");
      return admin.describeConfigs(List.of(broker)).all().get().get(broker);
    }
  }

  /** The classes of an exception and its causes. */
  static String classesOf(Throwable failure) {
    return failure == null ? "" : failure.getClass().getName() + " " + classesOf(failure.getCause());
  }

  static void failure(String name, Runnable call) {
    try {
      call.run();
      print(name, "no failure");
    } catch (RuntimeException failure) {
      print(name, classesOf(failure));
    }
  }
}
