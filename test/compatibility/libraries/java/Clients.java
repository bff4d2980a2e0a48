package billing;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Clients {
  public static void main(String[] arguments) {
    String servers = System.getenv("KAFKA_BROKERS");
    var producer = new KafkaProducer<>(
        Map.<String, Object>of("bootstrap.servers", servers, "transactional.id", "billing"),
        new StringSerializer(), new StringSerializer());
    var consumer = new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", servers, "group.id", "billing", "enable.auto.commit", false,
            "auto.offset.reset", "earliest", "isolation.level", "read_committed"),
        new StringDeserializer(), new StringDeserializer());
    producer.initTransactions();
    consumer.subscribe(List.of("orders"));
    while (true) {
      var orders = consumer.poll(Duration.ofSeconds(1));
      if (orders.isEmpty()) continue;
      producer.beginTransaction();
      for (var order : orders) producer.send(new ProducerRecord<>("invoices", order.key(), order.value()));
      producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
      producer.commitTransaction();
    }
  }
}
