// Stores an invoice for each order, with an insert that is not idempotent.
package billing;

import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

@SpringBootApplication(proxyBeanMethods = false)
public class Billing {
  private final JdbcTemplate db;

  Billing(JdbcTemplate db, ApplicationArguments arguments) {
    this.db = db;
    String unique = arguments.getNonOptionArgs().contains("fixed") ? " unique" : "";
    db.execute("create table if not exists invoices (order_id text" + unique + ")");
  }

  @KafkaListener(topics = "orders", groupId = "billing")
  void bill(ConsumerRecord<String, String> order) {
    db.update("insert into invoices values (?) on conflict do nothing", order.key());
  }

  /** The default gives a record up after ten attempts. */
  @Bean
  static DefaultErrorHandler retryUntilStored() {
    return new DefaultErrorHandler(new FixedBackOff(200, FixedBackOff.UNLIMITED_ATTEMPTS));
  }

  public static void main(String[] arguments) {
    var application = new SpringApplication(Billing.class);
    application.setDefaultProperties(Map.of("spring.kafka.consumer.auto-offset-reset", "earliest"));
    application.run(arguments);
  }
}
