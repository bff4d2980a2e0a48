package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;
import org.testcontainers.kafka.KafkaContainer;

/** Spring must use the container, although exec also gives it the address of its own cluster. */
@Testcontainers(disabledWithoutDocker = true)
@SpringBootTest(properties = {
  "spring.kafka.consumer.auto-offset-reset=earliest", "logging.level.root=error", "spring.main.banner-mode=off"
})
public class OrdersTest {
  @Container @ServiceConnection static KafkaContainer kafka = new KafkaContainer("apache/kafka-native:4.0.0");
  static final CompletableFuture<String> received = new CompletableFuture<>();

  @SpringBootApplication
  static class Shop {
    @KafkaListener(topics = "orders", groupId = "billing")
    void take(String order) {
      received.complete(order);
    }
  }

  @Test
  void anOrderArrives(@Autowired KafkaTemplate<String, String> template) throws Exception {
    template.send("orders", "paid");
    assertEquals("paid", received.get(60, TimeUnit.SECONDS));
    var groups = kafka.execInContainer("kafka-consumer-groups.sh", "--bootstrap-server", "localhost:9093", "--list");
    assertEquals("billing\n", groups.getStdout());
  }

  public static void main(String[] args) {
    var listener = new SummaryGeneratingListener();
    var request = LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(OrdersTest.class));
    LauncherFactory.create().execute(request.build(), listener);
    listener.getSummary().printFailuresTo(new PrintWriter(System.out), 10);
    boolean hasPassed = listener.getSummary().getTestsSucceededCount() == 1;
    System.out.println((hasPassed ? "ok" : "FAILED") + " @ServiceConnection works, and disabledWithoutDocker skips nothing");
    System.exit(0);
  }
}
