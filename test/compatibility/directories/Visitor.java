// Apache Kafka's Java client as a visitor of one cluster after another that live in the same directories. One
// program for a whole journey: a JVM is dear, and its idempotent producer is to outlive the brokers' kind.
//   java -cp JARS Visitor.java HOST:PORT,... REPLICAS      and then commands, a line each:
//     format FOLDER NODES              new directories as Apache Kafka makes them
//     write ROUND apache|actorlog      everything a cluster can hold, a little more each round
//     look FILE                        what clients see, as text to compare
//     continue                         the producer of the first round goes on where it was
// It answers each with a line `done`, or with `failed` after the reason.

import java.io.*;
import java.nio.file.*;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.quota.*;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.*;

final class Visitor {
  static final byte[] EMPTY = {};
  static final Duration SHORT = Duration.ofMillis(200);

  final String servers;
  final short replicas;
  final KafkaProducer<byte[], byte[]> steady;
  long steadyEnd = 0;

  Visitor(String servers, short replicas) {
    this.servers = servers;
    this.replicas = replicas;
    this.steady = producer(Map.of("enable.idempotence", true));
  }

  public static void main(String[] args) throws Exception {
    var visitor = new Visitor(args[0], Short.parseShort(args[1]));
    var commands = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = commands.readLine()) != null; ) {
      String[] words = line.split(" ");
      try {
        switch (words[0]) {
          case "format" -> format(Path.of(words[1]), Integer.parseInt(words[2]));
          case "write" -> visitor.write(words[1], words[2].equals("apache"));
          case "look" -> Files.writeString(Path.of(words[1]), visitor.look());
          case "continue" -> visitor.goOn();
          default -> throw new IllegalArgumentException(line);
        }
        System.out.println("done");
      } catch (Throwable error) {
        System.out.println(error);
        for (var at : error.getStackTrace()) if (at.getClassName().startsWith("Visitor")) System.out.println("  at " + at);
        System.out.println("failed");
      }
    }
    System.exit(0);
  }

  /** One node as in Kafka's quick start, with a dynamic quorum (KIP-853); several with static voters. */
  static void format(Path folder, int nodes) throws Exception {
    boolean isAlone = nodes == 1;
    String clusterId = Uuid.randomUuid().toString();
    for (int id = 1; id <= nodes; id += 1) {
      Path properties = folder.resolveSibling("format.properties");
      Files.writeString(properties, """
          process.roles=broker,controller
          node.id=%d
          log.dirs=%s/node-%1$d
          %s
          listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
          controller.listener.names=CONTROLLER
          """.formatted(id, folder, isAlone
              ? "controller.quorum.bootstrap.servers=localhost:9093"
              : "controller.quorum.voters=1@localhost:9093,2@localhost:9094,3@localhost:9095"));
      var words = new ArrayList<>(List.of("format", "-t", clusterId, "-c", properties.toString()));
      if (isAlone) words.add("--standalone");
      int status = kafka.tools.StorageTool.execute(words.toArray(String[]::new), new PrintStream(OutputStream.nullOutputStream()));
      if (status != 0) throw new AssertionError("not formatted: " + status);
    }
  }

  // ── What is written ──

  void write(String round, boolean isApache) throws Exception {
    try (var admin = admin()) {
      create(admin, "codecs", 3, Map.of("retention.ms", "-1", "max.message.bytes", "2000000"));
      create(admin, "segments", 1, Map.of("retention.ms", "-1", "segment.bytes", "1048576", "index.interval.bytes", "1024"));
      create(admin, "compacted", 1, Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0.01", "segment.ms", "1000"));
      create(admin, "steady", 1, Map.of("retention.ms", "-1"));
      create(admin, "gone", 2, Map.of());
      create(admin, "round." + round, 2, Map.of("retention.ms", "-1", "message.timestamp.type", "LogAppendTime"));
      for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
        try (var producer = producer(Map.of("compression.type", codec, "linger.ms", 20))) {
          for (int i = 0; i < 60; i += 1) producer.send(record("codecs", i % 3, round + codec + i, "value ".repeat(i % 7) + i));
        }
      }
      try (var producer = producer(Map.of("batch.size", 8000))) {
        for (int i = 0; i < 1200; i += 1) producer.send(record("segments", 0, "k" + i, "x".repeat(1000 + i)));
        for (int i = 0; i < 200; i += 1) producer.send(record("compacted", 0, "k" + i % 20, i % 20 == 3 ? null : round + i));
        producer.send(new ProducerRecord<>("codecs", 0, null, null));
        producer.send(new ProducerRecord<>("codecs", 0, EMPTY, EMPTY));
        for (int i = 0; i < 20; i += 1) producer.send(record("round." + round, i % 2, null, "r" + i));
        producer.send(record("gone", 0, "k", "v"));
      }
      goOn();
      get(admin.deleteTopics(List.of("gone")).all());
      read("readers", "codecs", Map.of());
      read("static", "segments", Map.of("group.instance.id", "one"));
      var bookmarks = Map.of(
          new TopicPartition("codecs", 1), new OffsetAndMetadata(5, Optional.of(0), "round " + round),
          new TopicPartition("steady", 0), new OffsetAndMetadata(steadyEnd));
      get(admin.alterConsumerGroupOffsets("bookmarks", bookmarks).all());
      set(admin, new ConfigResource(ConfigResource.Type.TOPIC, "round." + round), "retention.bytes", "10000000" + round);
      set(admin, new ConfigResource(ConfigResource.Type.BROKER, ""), "log.cleaner.delete.retention.ms", "8640000" + round);
      writeTransactions(admin, round);
      if (isApache) writeWhatOnlyApacheServes(admin, round);
      // Its members have used the new protocol where they could.
      else read("modern", "codecs", Map.of());
    }
  }

  void writeTransactions(Admin admin, String round) throws Exception {
    create(admin, "paid", 2, Map.of("retention.ms", "-1"));
    try (var producer = producer(Map.of("transactional.id", "tx-" + round))) {
      producer.initTransactions();
      for (int i = 0; i < 6; i += 1) {
        producer.beginTransaction();
        for (int k = 0; k < 10; k += 1) producer.send(record("paid", k % 2, "tx" + i, round + k));
        if (i % 3 == 1) {
          producer.flush();
          producer.abortTransaction();
        } else {
          var paid = Map.of(new TopicPartition("codecs", 2), new OffsetAndMetadata(i));
          producer.sendOffsetsToTransaction(paid, new ConsumerGroupMetadata("payers"));
          producer.commitTransaction();
        }
      }
    }
    // Its last markers are written after the commit has returned; the next producer of the id waits for them.
    try (var producer = producer(Map.of("transactional.id", "tx-" + round))) {
      producer.initTransactions();
    }
  }

  /** The groups of KIP-848, quotas: kept where they are not served. */
  void writeWhatOnlyApacheServes(Admin admin, String round) throws Exception {
    var features = get(admin.describeFeatures().featureMetadata()).finalizedFeatures();
    if (features.containsKey("group.version")) read("modern", "codecs", Map.of("group.protocol", "consumer"));
    var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "greedy-" + round));
    var quota = new ClientQuotaAlteration.Op("producer_byte_rate", 1_000_000.0);
    get(admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(quota)))).all());
  }

  /** The producer that has been there since the first round: its sequence goes on, whoever keeps the log now. */
  void goOn() throws Exception {
    for (int i = 0; i < 25; i += 1) {
      long offset = get(steady.send(record("steady", 0, "k", "" + steadyEnd))).offset();
      long wanted = steadyEnd;
      steadyEnd = offset + 1;
      if (offset != wanted) throw new AssertionError("record " + wanted + " is at " + offset);
    }
  }

  void create(Admin admin, String name, int partitions, Map<String, String> configs) throws Exception {
    try {
      get(admin.createTopics(List.of(new NewTopic(name, partitions, replicas).configs(configs))).all());
    } catch (TopicExistsException known) {
      // Of an earlier round.
    }
  }

  void set(Admin admin, ConfigResource resource, String name, String value) throws Exception {
    var op = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    get(admin.incrementalAlterConfigs(Map.of(resource, List.of(op))).all());
  }

  /** Reads a topic to its end as a member of a group, which leaves its offsets. */
  void read(String group, String topic, Map<String, Object> more) throws Exception {
    Map<String, Object> settings = new HashMap<>(Map.of("group.id", group, "enable.auto.commit", false));
    settings.putAll(more);
    try (var consumer = consumer(settings)) {
      consumer.subscribe(List.of(topic));
      long end = System.nanoTime() + 30_000_000_000L;
      while (consumer.assignment().isEmpty() || !isAtEnd(consumer)) {
        if (System.nanoTime() > end) throw new AssertionError(group + " did not read all of " + topic);
        consumer.poll(SHORT);
      }
      consumer.commitSync();
    }
  }

  static boolean isAtEnd(KafkaConsumer<byte[], byte[]> consumer) {
    var ends = consumer.endOffsets(consumer.assignment());
    return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
  }

  // ── What is seen ──

  String look() throws Exception {
    var text = new StringBuilder();
    try (var admin = admin()) {
      var names = new TreeSet<>(get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names()));
      var topics = get(admin.describeTopics(names).allTopicNames());
      for (String name : names) {
        var topic = topics.get(name);
        var set = overrides(admin, new ConfigResource(ConfigResource.Type.TOPIC, name));
        text.append("topic %s %s partitions=%d %s%n".formatted(name, topic.topicId(), topic.partitions().size(), set));
        if (topic.isInternal()) continue;
        boolean isCompacted = set.getOrDefault("cleanup.policy", "").contains("compact");
        for (var partition : topic.partitions()) {
          var at = new TopicPartition(name, partition.partition());
          if (isCompacted) latest(at, text);
          else partition(admin, at, text);
        }
      }
      text.append("cluster %s%n".formatted(overrides(admin, new ConfigResource(ConfigResource.Type.BROKER, ""))));
      groups(admin, text);
    }
    return text.toString();
  }

  static SortedMap<String, String> overrides(Admin admin, ConfigResource resource) throws Exception {
    var set = new TreeMap<String, String>();
    for (var entry : get(admin.describeConfigs(List.of(resource)).all()).get(resource).entries()) {
      var source = entry.source();
      boolean isOwn = source == (resource.type() == ConfigResource.Type.TOPIC
          ? ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
          : ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
      if (isOwn) set.put(entry.name(), entry.value());
    }
    return set;
  }

  void partition(Admin admin, TopicPartition at, StringBuilder text) throws Exception {
    var specs = List.of(OffsetSpec.earliest(), OffsetSpec.latest(), OffsetSpec.maxTimestamp(), OffsetSpec.forTimestamp(1));
    text.append("  ").append(at);
    for (var spec : specs) text.append(' ').append(get(admin.listOffsets(Map.of(at, spec)).partitionResult(at)).offset());
    for (String isolation : List.of("read_uncommitted", "read_committed")) {
      var lines = new ArrayList<String>();
      long end = all(at, isolation, record -> lines.add(line(record)));
      text.append(" | %s: %d records to %d, %s".formatted(isolation, lines.size(), end, digest(lines)));
    }
    text.append('\n');
  }

  /** A cleaner may pass at any time: what must stay is the last value of every key. */
  void latest(TopicPartition at, StringBuilder text) throws Exception {
    var values = new TreeMap<String, String>();
    long end = all(at, "read_committed", record -> {
      if (record.value() == null) values.remove(hex(record.key()));
      else values.put(hex(record.key()), line(record));
    });
    text.append("  %s: %d keys to %d, %s%n".formatted(at, values.size(), end, digest(values.values())));
  }

  /** Shows every record of a partition to `seen`; returns the offset after the last. */
  long all(TopicPartition at, String isolation, Consumer<ConsumerRecord<byte[], byte[]>> seen) {
    try (var consumer = consumer(Map.of("isolation.level", isolation, "max.partition.fetch.bytes", 100_000))) {
      consumer.assign(List.of(at));
      consumer.seekToBeginning(List.of(at));
      long deadline = System.nanoTime() + 60_000_000_000L;
      while (!isAtEnd(consumer)) {
        if (System.nanoTime() > deadline) throw new AssertionError(at + " cannot be read to its end");
        consumer.poll(SHORT).forEach(seen);
      }
      return consumer.position(at);
    }
  }

  static String digest(Collection<String> lines) throws Exception {
    var hash = MessageDigest.getInstance("SHA-256").digest(String.join("", lines).getBytes());
    return HexFormat.of().formatHex(hash, 0, 8);
  }

  static String line(ConsumerRecord<byte[], byte[]> record) {
    var headers = Stream.of(record.headers().toArray()).map(h -> h.key() + "=" + hex(h.value())).collect(Collectors.joining(","));
    int type = record.timestampType() == TimestampType.CREATE_TIME ? 0 : 1;
    return "%d|%d|%d|%s|%s|%s\n".formatted(record.offset(), type, record.timestamp(), hex(record.key()), hex(record.value()), headers);
  }

  static String hex(byte[] bytes) {
    return bytes == null ? "-" : HexFormat.of().formatHex(bytes);
  }

  void groups(Admin admin, StringBuilder text) throws Exception {
    var ids = new TreeSet<String>();
    for (var group : get(admin.listGroups().all())) {
      if (group.type().map(type -> type != GroupType.SHARE && type != GroupType.STREAMS).orElse(true)) ids.add(group.groupId());
    }
    for (String id : ids) {
      var offsets = new TreeMap<String, String>();
      get(admin.listConsumerGroupOffsets(id).partitionsToOffsetAndMetadata())
          .forEach((at, offset) -> offsets.put("" + at, offset == null ? "none" : offset.offset() + "/" + offset.leaderEpoch().orElse(-1) + "/" + offset.metadata()));
      text.append("group %s %s%n".formatted(id, offsets));
    }
  }

  // ── Clients ──

  Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", servers, "default.api.timeout.ms", 40_000));
  }

  KafkaProducer<byte[], byte[]> producer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", servers, "acks", "all"));
    settings.putAll(more);
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", servers, "auto.offset.reset", "earliest"));
    settings.putAll(more);
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  static ProducerRecord<byte[], byte[]> record(String topic, int partition, String key, String value) {
    var record = new ProducerRecord<>(topic, partition, key == null ? null : key.getBytes(), value == null ? null : value.getBytes());
    if (key != null) record.headers().add("from", key.getBytes()).add("none", null);
    return record;
  }

  /** Waits for a future, and gives the client's own error. */
  static <T> T get(Future<T> future) throws Exception {
    try {
      return future.get(60, TimeUnit.SECONDS);
    } catch (ExecutionException error) {
      throw error.getCause() instanceof Exception cause ? cause : error;
    }
  }
}
