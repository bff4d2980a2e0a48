// java Telemetry.java BOOTSTRAP METRICS_URL: a Java producer follows a subscription to client metrics (KIP-714).
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;

public class Telemetry {
  public static void main(String[] args) throws Exception {
    var subscription = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all");
    try (var admin = Admin.create(Map.of("bootstrap.servers", args[0]))) {
      var settings = List.of(set("metrics", "*"), set("interval.ms", "100"), set("match", "client_id=watched"));
      admin.incrementalAlterConfigs(Map.of(subscription, settings)).all().get();
    }
    Map<String, Object> settings = Map.of("bootstrap.servers", args[0], "client.id", "watched");
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      report(producer.clientInstanceId(Duration.ofSeconds(30)) != null, "the Java client gets an instance id");
      long end = System.currentTimeMillis() + 30_000;
      while (requests(args[1], "PushTelemetry") < 5 && System.currentTimeMillis() < end) Thread.sleep(50);
      report(requests(args[1], "PushTelemetry") >= 5, "it pushes its metrics at the subscription's interval");
      // After a push that fails, it asks again.
      report(requests(args[1], "GetTelemetrySubscriptions") == 1, "and every push is accepted");
    }
  }

  static AlterConfigOp set(String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
  }

  static int requests(String url, String api) throws Exception {
    try (var in = URI.create(url).toURL().openStream()) {
      var found = Pattern.compile("requests_total\\{.*\"" + api + "\".*\\} (\\d+)").matcher(new String(in.readAllBytes()));
      return found.find() ? Integer.parseInt(found.group(1)) : 0;
    }
  }

  static void report(boolean isRight, String name) {
    System.out.println((isRight ? "ok " : "FAILED ") + name);
  }
}
