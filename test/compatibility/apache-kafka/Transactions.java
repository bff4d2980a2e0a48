// Transactions with Apache Kafka's Java client: prints `ok NAME` or `FAILED NAME` for each check. Leaves the
// transaction `left-open` open in tx-open-0, for Kafka's tool to find.
//   java -cp JARS Transactions.java HOST:PORT,...

import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.serialization.*;

final class Transactions {
  interface Act {
    void run() throws Exception;
  }

  static String servers;
  static int failures = 0;

  static void check(String name, Act act) {
    try {
      act.run();
      System.out.println("ok      Java: " + name);
    } catch (Throwable error) {
      failures += 1;
      System.out.println("FAILED  Java: " + name);
      error.printStackTrace(System.out);
    }
  }

  static void same(Object want, Object got) {
    if (!Objects.equals(want, got)) throw new AssertionError("wanted " + want + ", got " + got);
  }

  static KafkaProducer<String, String> producer(String id) {
    var settings = Map.<String, Object>of("bootstrap.servers", servers, "transactional.id", id, "batch.size", 200);
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  static KafkaConsumer<String, String> consumer(String topic, String group, String protocol) {
    var settings = Map.<String, Object>of("bootstrap.servers", servers, "group.id", group, "group.protocol", protocol,
        "auto.offset.reset", "earliest", "isolation.level", "read_committed", "enable.auto.commit", false);
    var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    return consumer;
  }

  static List<String> read(KafkaConsumer<String, String> consumer, int count) {
    var values = new ArrayList<String>();
    for (long end = System.nanoTime() + 30_000_000_000L; values.size() < count && System.nanoTime() < end; ) {
      consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
    }
    return values;
  }

  static void outcomes() {
    var wanted = new ArrayList<String>();
    try (var producer = producer("outcomes"); var consumer = consumer("tx-in", "tx-reader", "classic")) {
      for (int round = 0; round < 21; round += 1) {
        producer.beginTransaction();
        // Small batches, so that several are in flight while the first is verified.
        for (int i = 0; i < 50; i += 1) {
          producer.send(new ProducerRecord<>("tx-in", round + "-" + i));
          if (round % 2 == 0) wanted.add(round + "-" + i);
        }
        producer.flush();
        if (round % 2 == 0) producer.commitTransaction();
        else producer.abortTransaction();
      }
      same(wanted, read(consumer, wanted.size()));
    }
  }

  static void offsets(String protocol) {
    var at = new TopicPartition("tx-in", 0);
    try (var producer = producer("copier"); var consumer = consumer("tx-in", "tx-" + protocol, protocol)) {
      read(consumer, 1);
      for (long offset : List.of(5L, 9L)) {
        producer.beginTransaction();
        producer.sendOffsetsToTransaction(Map.of(at, new OffsetAndMetadata(offset)), consumer.groupMetadata());
        if (offset == 5) producer.commitTransaction();
        else producer.abortTransaction();
      }
      same(5L, consumer.committed(Set.of(at)).get(at).offset());
      var gone = consumer.groupMetadata();
      consumer.unsubscribe();
      consumer.subscribe(List.of("tx-in"));
      read(consumer, 1);
      producer.beginTransaction();
      try {
        producer.sendOffsetsToTransaction(Map.of(at, new OffsetAndMetadata(9)), gone);
        throw new AssertionError("a member of an earlier generation may commit");
      } catch (CommitFailedException expected) {
        producer.abortTransaction();
      }
    }
  }

  static void fencing() throws Exception {
    try (var older = producer("fenced")) {
      older.beginTransaction();
      older.send(new ProducerRecord<>("tx-in", "zombie")).get();
      producer("fenced").close();
      try {
        older.commitTransaction();
        throw new AssertionError("it may commit");
      } catch (ProducerFencedException expected) {
        // The only thing left to do is to close it.
      }
    }
  }

  public static void main(String[] args) throws Exception {
    servers = args[0];
    try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", servers))) {
      admin.createTopics(List.of(new NewTopic("tx-in", 1, (short) 3), new NewTopic("tx-open", 1, (short) 3))).all().get();
    }
    check("only committed records are read, in order", Transactions::outcomes);
    for (String protocol : List.of("classic", "consumer")) {
      check("offsets in transactions, of a " + protocol + " group", () -> offsets(protocol));
    }
    check("a second producer fences the first", Transactions::fencing);
    check("a transaction stays open", () -> {
      var producer = producer("left-open");
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("tx-open", "open")).get();
    });
    System.exit(failures > 0 ? 1 : 0);
  }
}
