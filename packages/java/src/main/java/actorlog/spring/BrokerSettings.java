package actorlog.spring;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.springframework.core.io.DefaultResourceLoader;

/** The broker settings of an annotation, on top of those that Spring gives to its own broker. */
final class BrokerSettings {
  private BrokerSettings() {}

  static Properties of(EmbeddedActorlog attributes, UnaryOperator<String> placeholders) {
    Properties settings = defaultsOf(attributes);
    String location = placeholders.apply(attributes.brokerPropertiesLocation());
    if (!location.isBlank()) {
      read(location).forEach((name, text) -> settings.put(name, placeholders.apply((String) text)));
    }
    for (String line : attributes.brokerProperties()) {
      try {
        settings.load(new StringReader(placeholders.apply(line)));
      } catch (IOException | IllegalArgumentException error) {
        throw new IllegalStateException("@EmbeddedActorlog cannot read brokerProperties", error);
      }
    }
    if (!settings.containsKey("broker.id")) {
      settings.putIfAbsent("node.id", "0");
    }
    removeRepetitions(attributes, settings);
    // What Spring has left unresolved is plain text to Kafka, and no variable for actorlog to fill.
    settings.replaceAll((name, text) -> ((String) text).replace("${", "$${"));
    return settings;
  }

  /** These ask for nothing that the cluster lacks, so a warning would mislead. */
  private static void removeRepetitions(EmbeddedActorlog attributes, Properties settings) {
    IntStream ports =
        settings.containsKey("listeners")
            ? FixedPorts.ofListeners(settings)
            : IntStream.of(attributes.ports());
    ports.forEach(port -> settings.remove("port", "" + port));
    // As with the attribute controlledShutdown, all brokers stop together.
    settings.remove("controlled.shutdown.enable", "true");
    settings.remove("controlled.shutdown.enable", "false");
  }

  private static Properties defaultsOf(EmbeddedActorlog attributes) {
    int count = attributes.count();
    boolean isKraft = SpringKafkaTypes.usesKraft(attributes);
    Properties settings = new Properties();
    settings.put("num.partitions", "" + attributes.partitions());
    settings.put("group.initial.rebalance.delay.ms", "0");
    boolean isUnreplicated = isKraft || SpringKafkaTypes.isBefore(2, 4, 0);
    settings.put("default.replication.factor", "" + (isUnreplicated ? 1 : count));
    settings.put("offsets.topic.replication.factor", "" + (isKraft ? count : 1));
    settings.put("offsets.topic.num.partitions", isKraft ? "50" : "5");
    if (!SpringKafkaTypes.isBefore(4, 2, 1)) {
      settings.put("offsets.topic.num.partitions", "1");
      settings.put("transaction.state.log.num.partitions", "1");
      settings.put("share.coordinator.state.topic.num.partitions", "1");
    }
    settings.put("log.segment.delete.delay.ms", isKraft ? "60000" : "1000");
    settings.put("min.insync.replicas", "1");
    settings.put("transaction.state.log.replication.factor", "" + Math.min(3, count));
    return settings;
  }

  private static Properties read(String location) {
    Properties settings = new Properties();
    try (InputStream stream = new DefaultResourceLoader().getResource(location).getInputStream()) {
      settings.load(stream);
      return settings;
    } catch (IOException | IllegalArgumentException error) {
      throw new IllegalStateException(
          "@EmbeddedActorlog cannot read brokerPropertiesLocation " + location, error);
    }
  }
}
