// Starts Apache Kafka and uses its clients once, so that the JVM can archive the classes that they load. The clients'
// checks start hundreds of JVMs, and each takes a third less time with that archive.
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import kafka.server.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.*;

class LoadKafkaClasses {
  /** The argument is an empty folder. */
  public static void main(String[] args) throws Exception {
    String broker, controller;
    var loopback = InetAddress.getByName("127.0.0.1");
    try (var first = new ServerSocket(0, 1, loopback); var second = new ServerSocket(0, 1, loopback)) {
      broker = "127.0.0.1:" + first.getLocalPort();
      controller = "127.0.0.1:" + second.getLocalPort();
    }
    String file = Files.writeString(Path.of(args[0], "server.properties"), """
        process.roles=broker,controller
        node.id=1
        controller.quorum.voters=1@%2$s
        listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s
        controller.listener.names=CONTROLLER
        log.dirs=%3$s/data
        offsets.topic.num.partitions=1
        offsets.topic.replication.factor=1
        transaction.state.log.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        group.initial.rebalance.delay.ms=0
        """.formatted(broker, controller, args[0])).toString();
    kafka.tools.StorageTool.execute(new String[] {"format", "-t", "YWN0b3Jsb2ctY29tcGF0IQ", "-c", file}, System.out);
    var server = new KafkaRaftServer(KafkaConfig.fromProps(Utils.loadProps(file)), Time.SYSTEM);
    server.startup();
    Map<String, Object> config =
        Map.of("bootstrap.servers", broker, "transactional.id", "a", "group.id", "a", "auto.offset.reset", "earliest");
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("a", "a"));
      producer.commitTransaction();
      consumer.subscribe(List.of("a"));
      consumer.poll(Duration.ofSeconds(60));
    }
    // A tool ends the JVM when it is done.
    Exit.setExitProcedure((status, message) -> {
      server.shutdown();
      System.exit(status);
    });
    org.apache.kafka.tools.TopicCommand.main("--bootstrap-server", broker, "--describe");
  }
}
