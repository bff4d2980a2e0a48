package judge;

import java.util.*;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.junit.jupiter.api.*;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.kafka.test.*;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.kafka.test.utils.KafkaTestUtils;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@SpringJUnitConfig(Empty.class)
@EmbeddedKafka(topics = "orders", brokerProperties = {"transaction.state.log.min.isr=1", "transaction.state.log.replication.factor=1"})
@DirtiesContext
@TestMethodOrder(MethodOrderer.MethodName.class)
class Bean {
  @Autowired EmbeddedKafkaBroker broker;

  /** `run` writes the name of the release's class in place of BrokerClass. */
  @Autowired BrokerClass own;

  @Test
  void attributes() {
    var defaults = new TreeMap<String, String>();
    for (var attribute : EmbeddedKafka.class.getDeclaredMethods()) {
      // Spring Kafka 4 has none of these, and 3.1 has another default for kraft.
      if (attribute.getName().matches("kraft|z.*") && (Seen.isBefore("3.3") || !Seen.isBefore("4"))) continue;
      // Spring Kafka 2 has another default for the second, and 2.3 lacks the first.
      if (attribute.getName().matches("adminTimeout|bootstrapServersProperty") && Seen.isBefore("3")) continue;
      defaults.put(attribute.getName(), Arrays.deepToString(new Object[] {attribute.getDefaultValue()}));
    }
    Seen.print("attributes", defaults);
    Seen.print("meta-annotations", Arrays.stream(EmbeddedKafka.class.getAnnotations()).map(it -> it.annotationType().getName()).sorted().toList());
  }

  @Test
  void bean(@Autowired ApplicationContext context) {
    Seen.print("bean names", List.of(context.getBeanNamesForType(EmbeddedKafkaBroker.class)));
    Seen.print("bean", Seen.cluster(broker.getBrokersAsString()));
    Seen.print("Boot's property", Seen.cluster(System.getProperty("spring.kafka.bootstrap-servers"))); // from 3.0
    Seen.print("partitions", broker.getPartitionsPerTopic());
    Seen.print("adminTimeout returns the bean", broker.adminTimeout(60).equals(broker)); // from 3.0
    Seen.print("by name", context.getBean(EmbeddedKafkaBroker.BEAN_NAME) == broker);
  }

  @Test
  void classMethods() throws Exception {
    Seen.print("the class is the bean", own == broker);
    own.setAdminTimeout(60);
    own.doWithAdmin(admin -> admin.createTopics(List.of(new NewTopic("by-admin", 3, (short) 1))));
    Seen.topics("doWithAdmin", own.getBrokersAsString(), "by-admin");
    Seen.print("doWithAdminFunction", own.doWithAdminFunction(admin -> "its result")); // from 2.8
    Seen.print("addresses", own.getBrokerAddresses()[0].toString().equals(own.getBrokersAsString())); // with ZooKeeper
    Seen.print("address", own.getBrokerAddress(0).getClass().getSimpleName()); // with ZooKeeper
  }

  @Test
  void consume() throws Exception {
    var settings = KafkaTestUtils.producerProps(broker);
    settings.put("transactional.id", "shop");
    settings.put("retries", 10);
    try (var producer = new KafkaProducer<Integer, String>(KafkaTestUtils.producerProps(broker));
        var transactional = new KafkaProducer<Integer, String>(settings);
        var first = consumer("first", "earliest");
        var last = consumer("last", "latest")) {
      transactional.initTransactions();
      transactional.beginTransaction();
      transactional.send(new ProducerRecord<>("orders", 0, 1, "early"));
      transactional.commitTransaction();
      Seen.failure("consume from an unknown topic", () -> broker.consumeFromAnEmbeddedTopic(first, "unknown"));
      broker.consumeFromAllEmbeddedTopics(first);
      Seen.print("from the beginning", KafkaTestUtils.getSingleRecord(first, "orders").value());
      broker.consumeFromAnEmbeddedTopic(last, true, "orders"); // from 2.8
      broker.consumeFromAnEmbeddedTopic(last, "orders"); // before 2.8
      // Earlier releases would look for the end only at the next poll.
      if (Seen.isBefore("3.2")) last.assignment().forEach(last::position);
      producer.send(new ProducerRecord<>("orders", 1, 1, "late")).get();
      Seen.print("from the end", KafkaTestUtils.getSingleRecord(last, "orders").value());
      last.commitSync();
      Seen.print("committed", KafkaTestUtils.getCurrentOffset(broker.getBrokersAsString(), "last", "orders", 1).offset());
    }
  }

  @Test
  void topics() {
    broker.addTopics("a", "a");
    broker.addTopics(new NewTopic("b", 5, (short) 1));
    Seen.failure("a name again", () -> broker.addTopics("a"));
    Seen.failure("a NewTopic again", () -> broker.addTopics(new NewTopic("b", 5, (short) 1)));
    Seen.failure("too many replicas", () -> broker.addTopics(new NewTopic("c", 1, (short) 2)));
    new TreeMap<>(broker.addTopicsWithResults("a", "d")).forEach((name, it) -> Seen.print("result " + name, Seen.classesOf(it))); // from 2.8
    Seen.print("results", broker.addTopicsWithResults(new NewTopic("e", 1, (short) 1))); // from 2.8
    Seen.print("getTopics", new TreeSet<>(broker.getTopics()));
    try (var consumer = consumer("shapes", "latest")) {
      broker.consumeFromEmbeddedTopics(consumer, "a", "b");
      Seen.print("assigned", consumer.assignment().size());
    }
  }

  private Consumer<Integer, String> consumer(String group, String reset) {
    var settings = KafkaTestUtils.consumerProps(group, "false", broker);
    settings.put("auto.offset.reset", reset);
    return new KafkaConsumer<>(settings);
  }
}

@EmbeddedKafka(topics = "given")
class Parameter {
  @BeforeAll
  static void add(EmbeddedKafkaBroker broker) {
    broker.addTopics("added");
  }

  @Test
  void topics(EmbeddedKafkaBroker broker) {
    Seen.print("parameter", new TreeSet<>(broker.getTopics()));
    Seen.print("the condition has it", EmbeddedKafkaCondition.getBroker() == broker);
  }
}
