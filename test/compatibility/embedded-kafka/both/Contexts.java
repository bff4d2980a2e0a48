package judge;

import java.lang.annotation.*;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.junit.jupiter.api.*;
import org.springframework.beans.factory.annotation.*;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@Configuration
class Empty {}

@Configuration
@EnableAutoConfiguration
class Shop {
  final BlockingQueue<String> orders = new LinkedBlockingQueue<>();

  @KafkaListener(topics = "orders", groupId = "shop")
  void take(String order) {
    orders.add(order);
  }
}

/** The most common form in public projects. `port` is unknown to Kafka 3. */
@SpringBootTest(classes = Shop.class, properties = "spring.kafka.consumer.auto-offset-reset=earliest")
@EmbeddedKafka(partitions = 1, controlledShutdown = true, bootstrapServersProperty = "spring.kafka.bootstrap-servers",
    brokerProperties = {"port=1", ""})
@DirtiesContext
class Application {
  @Test
  void listens(@Autowired KafkaTemplate<String, String> kafka, @Autowired Shop shop) throws Exception {
    kafka.send("orders", "cart-1").get();
    Seen.print("listener", shop.orders.poll(60, TimeUnit.SECONDS));
    Seen.topics("auto-created", System.getProperty("spring.kafka.bootstrap-servers"));
  }
}

@SpringJUnitConfig(Empty.class)
abstract class WithContext {
  @Value("${spring.embedded.kafka.brokers}") String address;

  @Test
  void cluster() {
    Seen.print(getClass().getSimpleName(), Seen.cluster(address));
  }
}

@EmbeddedKafka(topics = "orders")
class Defaults extends WithContext {
  @Test
  void brokers() throws Exception {
    Seen.topics("defaults", address, "orders");
    Seen.brokers("defaults", address);
  }

  @Nested
  class Inner {
    @Test
    void cluster() {
      Seen.print("nested", Seen.cluster(address));
    }
  }
}

@EmbeddedKafka(topics = "orders", value = 1, partitions = 2)
class EqualAttributes extends WithContext {}

class Inherits extends EqualAttributes {}

@Retention(RetentionPolicy.RUNTIME)
@EmbeddedKafka(topics = "orders")
@interface WithOrders {}

@WithOrders
@DirtiesContext
class Composed extends WithContext {}

/** Runs after the context above has been closed. */
class AfterClose {
  @Test
  void property() {
    Seen.print("after close", Seen.cluster(System.getProperty(Seen.BROKERS)));
  }
}

@DirtiesContext
class NewContext extends EqualAttributes {}

@SpringJUnitConfig(Empty.class)
@TestPropertySource(properties = {"shop.topic=refunds", "shop.bytes=5000", "shop.hours=7", "shop.file=broker.properties"})
@EmbeddedKafka(value = 2, partitions = 3, topics = {"${shop.topic}", "${shop.other:returns}", "refunds"},
    brokerProperties = {"log.retention.hours=${shop.hours}", "auto.create.topics.enable : false"},
    brokerPropertiesLocation = "classpath:${shop.file}", bootstrapServersProperty = "shop.brokers")
@DirtiesContext
class Attributes {
  @Test
  void brokers(@Autowired Environment environment) throws Exception {
    String address = environment.getProperty("shop.brokers");
    Seen.print("own property", Seen.cluster(address));
    Seen.print("Boot's property is the own", address.equals(environment.getProperty("spring.kafka.bootstrap-servers")));
    Seen.topics("attributes", address, "refunds", "returns");
    Seen.brokers("attributes", address);
  }
}

/** Kafka 4 refuses such segments. */
@EmbeddedKafka(brokerProperties = "log.segment.bytes=1024")
class SmallSegments {
  @Test
  void topic() throws Exception {
    try (var admin = Seen.admin(System.getProperty(Seen.BROKERS))) {
      var topic = new NewTopic("small", 1, (short) 1).configs(Map.of("segment.bytes", "1024"));
      admin.createTopics(List.of(topic)).all().get();
    }
  }
}

@EmbeddedKafka(topics = "plain", partitions = 4, brokerProperties = "log.dir=${left.unresolved}")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WithoutContext {
  final String address = System.getProperty(Seen.BROKERS);

  @Test
  void topics() throws Exception {
    Seen.print("without a context", Seen.cluster(address));
    Seen.topics("without a context", address, "plain");
  }

  @Nested
  class Inner {
    @Test
    void cluster() {
      Seen.print("nested without a context", Seen.cluster(System.getProperty(Seen.BROKERS)));
    }
  }
}
