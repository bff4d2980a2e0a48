// The program of restart.mjs for Apache Kafka's client: `Restart PROTOCOL SHORTFALL`.
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Restart {
  public static void main(String[] words) throws Exception {
    String brokers = System.getenv("KAFKA_BROKERS");
    Map<String, Object> writing = Map.of("bootstrap.servers", brokers, "client.id", "checkout");
    Map<String, Object> reading = Map.of(
        "bootstrap.servers", brokers, "client.id", "reader", "group.id", "billing", "group.protocol", words[0],
        "auto.offset.reset", "earliest", "enable.auto.commit", false);
    for (long end : List.of(3L, 6L)) {
      try (var writer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer())) {
        for (String value : List.of("a", "b", "c")) writer.send(new ProducerRecord<>("orders", value)).get();
      }
      try (var reader = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
        reader.subscribe(List.of("orders"));
        for (long last = -1; last < end - 1; ) {
          for (var record : reader.poll(Duration.ofMillis(100))) {
            last = record.offset();
            System.out.println("got " + last);
          }
        }
        reader.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(end - Long.parseLong(words[1]))));
      }
    }
  }
}
