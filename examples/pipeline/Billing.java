// Writes an invoice for each priced order, under the key of the order.
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Billing {
  public static void main(String[] args) throws Exception {
    String brokers = System.getenv("KAFKA_BROKERS");
    var producer = new KafkaProducer<>(
        Map.<String, Object>of("bootstrap.servers", brokers), new StringSerializer(), new StringSerializer());
    var consumer = new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", brokers, "group.id", "billing", "enable.auto.commit", false,
            "auto.offset.reset", "earliest"),
        new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("priced"));
    while (true) {
      var sends = new ArrayList<Future<?>>();
      for (var priced : consumer.poll(Duration.ofMillis(200))) {
        String order = priced.value().replaceAll(".*\"order\": \"([^\"]*)\".*", "$1");
        sends.add(producer.send(new ProducerRecord<>("invoices", order, priced.value())));
      }
      for (var send : sends) send.get();
      try {
        if (!sends.isEmpty()) consumer.commitSync();
      } catch (CommitFailedException | RebalanceInProgressException error) {
        // The next owner of the partition repeats these orders.
        System.out.println("not committed: " + error);
      }
    }
  }
}
