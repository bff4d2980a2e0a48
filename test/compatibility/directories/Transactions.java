// A client that stays while the brokers change: it leaves transactions in every state, and checks what became of them.
// Reads one command a line, and answers `done` or `failed`.
//   leave ROUND    committed, aborted, open and prepared transactions
//   finish ROUND   the open ones can be ended, the prepared ones are, and the committed reads are as they should be
//
// A transaction stays prepared while its marker is refused: during `leave`, the broker's message.max.bytes admits a
// tiny record to the topic `prepared`, but not a marker.

import java.io.*;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;

final class Transactions {
  static String servers;
  static final Map<String, List<String>> committed = Map.of("paid", new ArrayList<>(), "prepared", new ArrayList<>());
  static final Map<String, KafkaProducer<String, String>> open = new HashMap<>();
  static final TopicPartition PAID = new TopicPartition("paid", 0);
  static long stableOffset;

  public static void main(String[] args) throws Exception {
    servers = args[0];
    var commands = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = commands.readLine()) != null; ) {
      String[] words = line.split(" ");
      try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", servers))) {
        if (words[0].equals("leave")) leave(admin, words[1]);
        else finish(admin, words[1]);
        System.out.println("done");
      } catch (Throwable error) {
        error.printStackTrace(System.out);
        System.out.println("failed");
      }
    }
    System.exit(0);
  }

  static void leave(Admin admin, String round) throws Exception {
    if (committed.get("paid").isEmpty()) createTopics(admin);
    try (var producer = begin("committed", round, "paid")) {
      producer.commitTransaction();
      committed.get("paid").add("c" + round);
    }
    try (var producer = begin("aborted", round, "paid")) {
      producer.abortTransaction();
    }
    for (String id : List.of("committed", "aborted")) await(admin, id, "Complete");
    stableOffset = admin.listOffsets(Map.of(PAID, OffsetSpec.latest())).all().get().get(PAID).offset();
    for (String id : List.of("open", "undone")) open.put(id, begin(id, round, "paid"));
    try (var producer = begin("prepared", round, "prepared")) {
      producer.commitTransaction();
      committed.get("prepared").add("p" + round);
    }
    try (var producer = begin("withdrawn", round, "prepared")) {
      producer.abortTransaction();
    }
    await(admin, "prepared", "PrepareCommit");
    await(admin, "withdrawn", "PrepareAbort");
  }

  static void finish(Admin admin, String round) throws Exception {
    await(admin, "prepared", "CompleteCommit");
    await(admin, "withdrawn", "CompleteAbort");
    await(admin, "open", "Ongoing");
    same(stableOffset, readsAreRight("paid"));
    readsAreRight("prepared");
    open.get("open").send(new ProducerRecord<>("paid", "more" + round));
    open.get("open").commitTransaction();
    open.get("undone").abortTransaction();
    open.values().forEach(KafkaProducer::close);
    committed.get("paid").addAll(List.of("o" + round, "more" + round));
    for (String id : List.of("open", "undone")) await(admin, id, "Complete");
    readsAreRight("paid");
    for (String id : List.of("committed", "aborted", "open", "undone", "prepared", "withdrawn")) {
      var offset = admin.listConsumerGroupOffsets(id).partitionsToOffsetAndMetadata().get().get(PAID);
      boolean isCommitted = List.of("committed", "open", "prepared").contains(id);
      same(id + " " + (isCommitted ? round : null), id + " " + (offset == null ? null : offset.offset()));
    }
  }

  /** All but `prepared` get a limit of their own, the internal ones too. */
  static void createTopics(Admin admin) throws Exception {
    var limit = Map.of("max.message.bytes", "1000000");
    var compacted = Map.of("max.message.bytes", "1000000", "cleanup.policy", "compact");
    admin.createTopics(List.of(
        new NewTopic("paid", 1, (short) 1).configs(limit),
        new NewTopic("prepared", 1, (short) 1),
        new NewTopic("__consumer_offsets", 4, (short) 1).configs(compacted),
        new NewTopic("__transaction_state", 2, (short) 1).configs(compacted))).all().get();
  }

  /** An open transaction with one record, and an offset of the group with the same name. */
  @SuppressWarnings("removal")
  static KafkaProducer<String, String> begin(String id, String round, String topic) throws Exception {
    var settings = Map.<String, Object>of("bootstrap.servers", servers, "transactional.id", id, "transaction.timeout.ms", 600_000);
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(topic, id.charAt(0) + round)).get();
    var offsets = Map.of(PAID, new OffsetAndMetadata(Long.parseLong(round)));
    producer.sendOffsetsToTransaction(offsets, new ConsumerGroupMetadata(id));
    return producer;
  }

  static void await(Admin admin, String id, String state) throws Exception {
    String found = "";
    for (long end = System.nanoTime() + 60_000_000_000L; !found.startsWith(state); Thread.sleep(20)) {
      if (System.nanoTime() > end) throw new AssertionError(id + " is " + found + ", not " + state);
      found = admin.describeTransactions(List.of(id)).description(id).get().state().toString();
    }
  }

  /** Returns the last stable offset. */
  static long readsAreRight(String topic) {
    var at = new TopicPartition(topic, 0);
    var settings = Map.<String, Object>of("bootstrap.servers", servers, "isolation.level", "read_committed");
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(at));
      consumer.seek(at, 0);
      long end = consumer.endOffsets(List.of(at)).get(at);
      var values = new ArrayList<String>();
      while (consumer.position(at) < end) consumer.poll(Duration.ofMillis(100)).forEach(it -> values.add(it.value()));
      same(committed.get(topic), values);
      return end;
    }
  }

  static void same(Object want, Object got) {
    if (!Objects.equals(want, got)) throw new AssertionError("wanted " + want + ", got " + got);
  }
}
