// Faults from JUnit. Needs KAFKA_BROKERS, ACTORLOG_URL and ACTORLOG_TOKEN, as `actorlog chaos env` prints them.
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FaultsTest {
  static final HttpClient HTTP = HttpClient.newHttpClient();

  static String actorlog(String method, String path, String body) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(System.getenv("ACTORLOG_URL") + "/v1" + path))
        .header("Authorization", "Bearer " + System.getenv("ACTORLOG_TOKEN"))
        .method(method, HttpRequest.BodyPublishers.ofString(body))
        .build();
    var response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
    return response.body();
  }

  @AfterEach
  void heal() throws Exception {
    actorlog("DELETE", "/faults", "");
  }

  @Test
  void aRetryAfterALostResponseIsNotWrittenTwice() throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", System.getenv("KAFKA_BROKERS"));
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      actorlog("POST", "/faults", """
          {"kind": "disconnect", "params": {"when": "amid"},
           "target": {"calls": {"api": "Produce", "topic": "invoices", "nth": 1}}}""");
      assertEquals(0, producer.send(new ProducerRecord<>("invoices", "first")).get().offset());
      assertEquals(1, producer.send(new ProducerRecord<>("invoices", "second")).get().offset());
      assertTrue(actorlog("GET", "/faults", "").contains("\"fired\":1"));
    }
  }
}
