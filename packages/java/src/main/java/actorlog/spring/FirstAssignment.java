package actorlog.spring;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;

/** Subscribes a consumer, and polls until it has partitions. Polled records are read again. */
final class FirstAssignment implements ConsumerRebalanceListener {
  private static final Duration WAIT_MAX = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(20);

  /** Null until the first rebalance has ended. */
  private Collection<TopicPartition> partitions;

  private FirstAssignment() {}

  static Collection<TopicPartition> await(Consumer<?, ?> consumer, List<String> topics) {
    FirstAssignment assignment = new FirstAssignment();
    consumer.subscribe(topics, assignment);
    long begun = System.nanoTime();
    while (assignment.partitions == null) {
      if (System.nanoTime() - begun > WAIT_MAX.toNanos()) {
        throw new IllegalStateException(
            "the consumer got no partitions of " + topics + " in " + WAIT_MAX.toSeconds() + " s");
      }
      ConsumerRecords<?, ?> records = consumer.poll(POLL);
      records.partitions().forEach(it -> consumer.seek(it, records.records(it).get(0).offset()));
    }
    return assignment.partitions;
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
    partitions = assigned;
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> revoked) {}
}
