// Sends a mail for each signup, and commits every 500 of them. Bug: it does not commit when partitions are revoked.
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class NoCommitOnRevoke {
  public static void main(String[] args) throws Exception {
    boolean isFixed = args[0].equals("fixed");
    String servers = System.getenv("KAFKA_BROKERS");
    var producer = new KafkaProducer<>(
        Map.<String, Object>of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer());
    var consumer = new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", servers, "group.id", "mailer", "enable.auto.commit", false,
            "auto.offset.reset", "earliest"),
        new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("signups"), new ConsumerRebalanceListener() {
      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        if (isFixed) consumer.commitSync();
      }

      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    });
    int uncommitted = 0;
    while (true) {
      for (var signup : consumer.poll(Duration.ofMillis(200))) {
        producer.send(new ProducerRecord<>("mails", signup.key(), "welcome")).get();
        uncommitted++;
      }
      if (uncommitted < 500) continue;
      try {
        consumer.commitSync();
        uncommitted = 0;
      } catch (org.apache.kafka.common.errors.RebalanceInProgressException later) {
        // The next poll completes the rebalance.
      }
    }
  }
}
