package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
abstract class KafkaTest {
  static Process process; // it stops when the JVM ends, which closes its stdin
  static Map<String, Object> cluster;

  @DynamicPropertySource
  static void start(DynamicPropertyRegistry properties) throws IOException {
    if (cluster == null) {
      process = new ProcessBuilder(OS.WINDOWS.isCurrentOs() ? "actorlog.cmd" : "actorlog", "exec", "--fixture",
          "--brokers", "1", "--topic", "orders:1", "--topic", "invoices:1")
          .redirectError(ProcessBuilder.Redirect.INHERIT).start();
      String line = process.inputReader().readLine();
      if (line == null) throw new IOException("actorlog did not start");
      cluster = JsonParserFactory.getJsonParser().parseMap(line);
    }
    properties.add("spring.kafka.bootstrap-servers", () -> cluster.get("KAFKA_BROKERS"));
  }

  @RegisterExtension
  static final TestExecutionExceptionHandler FACTS = (test, failure) -> {
    String facts = call("GET", "/v1/facts?format=text&history=end");
    if (!facts.isEmpty()) failure.addSuppressed(new AssertionError(facts));
    throw failure;
  };

  @AfterEach
  void reset(@Autowired KafkaListenerEndpointRegistry listeners) throws Exception {
    listeners.stop(); // running consumers would join their groups again
    call("POST", "/v1/reset");
    listeners.start();
  }

  static String call(String method, String path) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(cluster.get("ACTORLOG_URL") + path))
        .header("Authorization", "Bearer " + cluster.get("ACTORLOG_TOKEN")).method(method, BodyPublishers.noBody());
    var response = HttpClient.newHttpClient().send(request.build(), BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
    return response.body();
  }
}
