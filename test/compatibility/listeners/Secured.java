// java Secured.java FOLDER SSL_PORT SASL_SSL_PORT: the Java producer with a certificate, and with each mechanism for
// longer than a session lasts.
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

public class Secured {
  public static void main(String[] args) {
    String user = " required username=\"user\" password=\"secret\";";
    Map<String, String> modules = Map.of(
        "PLAIN", "plain.PlainLoginModule" + user,
        "SCRAM-SHA-256", "scram.ScramLoginModule" + user,
        "SCRAM-SHA-512", "scram.ScramLoginModule" + user,
        "OAUTHBEARER", "oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=\"user\";");
    check("a client certificate", args[0], 0, Map.of(
        "bootstrap.servers", "localhost:" + args[1], "security.protocol", "SSL",
        "ssl.keystore.location", args[0] + "/client.p12", "ssl.keystore.password", "changeit"));
    modules.forEach((mechanism, module) -> check(mechanism, args[0], 2500, Map.of(
        "bootstrap.servers", "localhost:" + args[2], "security.protocol", "SASL_SSL", "sasl.mechanism", mechanism,
        "sasl.jaas.config", "org.apache.kafka.common.security." + module)));
  }

  static void check(String name, String folder, long forMs, Map<String, String> own) {
    Map<String, Object> settings = new HashMap<>(own);
    settings.putAll(Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", folder + "/ca.pem", "retries", "0"));
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("foreign", name)).get();
      for (long end = System.currentTimeMillis() + forMs; System.currentTimeMillis() < end; ) {
        producer.send(new ProducerRecord<>("foreign", name)).get();
      }
      System.out.println("ok Java: " + name);
    } catch (Exception error) {
      System.out.println("FAILED Java: " + name + "\n" + error);
    }
  }
}
