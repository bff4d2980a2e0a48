// Turns transfers into ledger entries, in transactions. Bug: it commits its offsets outside the transaction.
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class OffsetsOutside {
  public static void main(String[] args) {
    boolean isFixed = args[0].equals("fixed");
    String servers = System.getenv("KAFKA_BROKERS");
    var producer = new KafkaProducer<>(
        Map.<String, Object>of("bootstrap.servers", servers, "transactional.id", "ledger"),
        new StringSerializer(), new StringSerializer());
    var consumer = new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", servers, "group.id", "ledger", "enable.auto.commit", false,
            "auto.offset.reset", "earliest", "isolation.level", "read_committed"),
        new StringDeserializer(), new StringDeserializer());
    producer.initTransactions();
    consumer.subscribe(List.of("transfers"));
    while (true) {
      var transfers = consumer.poll(Duration.ofSeconds(1));
      if (transfers.isEmpty()) continue;
      producer.beginTransaction();
      for (var transfer : transfers) producer.send(new ProducerRecord<>("ledger", transfer.key(), transfer.value()));
      if (isFixed) producer.sendOffsetsToTransaction(transfers.nextOffsets(), consumer.groupMetadata());
      producer.commitTransaction();
      if (!isFixed) consumer.commitSync();
    }
  }
}
