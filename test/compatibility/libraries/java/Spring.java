package billing;

import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

@SpringBootApplication(proxyBeanMethods = false)
public class Spring {
  private final KafkaTemplate<String, String> kafka;

  Spring(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  @KafkaListener(topics = "orders", groupId = "billing")
  void bill(ConsumerRecord<String, String> order) {
    kafka.send("invoices", order.key(), order.value()).join();
  }

  /** The default gives a record up after ten attempts. */
  @Bean
  static DefaultErrorHandler retryUntilSent() {
    return new DefaultErrorHandler(new FixedBackOff(200, FixedBackOff.UNLIMITED_ATTEMPTS));
  }

  public static void main(String[] arguments) {
    var application = new SpringApplication(Spring.class);
    application.setDefaultProperties(Map.of("spring.kafka.consumer.auto-offset-reset", "earliest"));
    application.run(arguments);
  }
}
