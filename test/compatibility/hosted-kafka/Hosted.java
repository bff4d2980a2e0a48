// A node of Apache Kafka with the topic policy of a hosted service. It formats its directory and starts, in one JVM.
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

public class Hosted implements CreateTopicPolicy, AlterConfigPolicy {
  private static final long SEGMENT_BYTES_MIN = 50L << 20;
  private static final long MESSAGE_BYTES_MAX = 8L << 20;
  /** While this file exists, the settings of segments are forbidden altogether. */
  private Path forbidden;

  public void configure(Map<String, ?> settings) {
    forbidden = Path.of(settings.get("hosted.forbidden.file").toString());
  }

  public void validate(CreateTopicPolicy.RequestMetadata topic) {
    if (topic.topic().startsWith("__")) return;
    if (topic.replicationFactor() != null && topic.replicationFactor() != 3)
      throw new PolicyViolationException("Topic replication factor must be 3");
    validate(topic.configs());
  }

  public void validate(AlterConfigPolicy.RequestMetadata change) {
    // Kafka asks this policy too when it creates its own topics, which have a segment.bytes.
    if (change.resource().name().startsWith("__")) return;
    validate(change.configs());
  }

  private void validate(Map<String, String> settings) {
    for (var setting : settings.entrySet()) {
      String name = setting.getKey(), value = setting.getValue();
      if (value == null) continue;
      boolean isRefused = switch (name) {
        case "segment.bytes" -> Files.exists(forbidden) || Long.parseLong(value) < SEGMENT_BYTES_MIN;
        case "segment.ms" -> Files.exists(forbidden);
        case "max.message.bytes" -> Long.parseLong(value) > MESSAGE_BYTES_MAX;
        case "min.insync.replicas" -> !value.equals("2");
        default -> false;
      };
      // Services word this differently, and not all name the setting.
      if (isRefused) throw new PolicyViolationException("This plan does not allow the topic's configuration");
    }
  }

  public void close() {}

  public static void main(String[] words) throws Exception {
    String[] format = {"format", "-t", "YWN0b3Jsb2ctY29tcGF0IQ", "-c", words[0]};
    kafka.tools.StorageTool.execute(format, System.out);
    kafka.Kafka.main(words);
  }
}
