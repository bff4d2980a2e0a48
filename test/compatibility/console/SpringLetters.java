// Has Spring Kafka write the dead letters of spring-letters.ndjson. With spring-boot-starter-kafka on the class path,
// and a cluster that has the topics `paid` and `shipped` with three partitions:
//
//   javac -cp "$jars" -d classes SpringLetters.java
//   java -cp "classes:$jars" letters.SpringLetters --spring.kafka.bootstrap-servers="$bootstrap"
//   actorlog consume paid-dlt shipped-dlt -e --json > spring-letters.ndjson
//
// The file is of Spring Boot 4.2.0. Only its stack traces were cut, to their first lines.
package letters;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.util.backoff.FixedBackOff;

@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
public class SpringLetters {
  @Bean
  static DefaultErrorHandler errorHandler(KafkaTemplate<?, ?> template) {
    return new DefaultErrorHandler(new DeadLetterPublishingRecoverer(template), new FixedBackOff(0, 0));
  }

  @KafkaListener(topics = "paid", groupId = "billing", properties = "auto.offset.reset=earliest")
  void bill(String value) {
    throw new IllegalStateException("no funds");
  }

  @RetryableTopic(attempts = "2")
  @KafkaListener(topics = "shipped", groupId = "mail", properties = "auto.offset.reset=earliest")
  void mail(String value) {
    throw new IllegalStateException("no address");
  }

  @SuppressWarnings("unchecked")
  public static void main(String[] arguments) throws Exception {
    try (var context = SpringApplication.run(SpringLetters.class, arguments)) {
      var template = context.getBean(KafkaTemplate.class);
      // One key in each partition, so that no partitioner puts all of them back.
      for (var topic : new String[] {"paid", "shipped"})
        for (int partition = 0; partition < 3; partition++)
          template.send(topic, partition, "order-1", "from " + partition).get();
      Thread.sleep(30_000);
    }
  }
}
