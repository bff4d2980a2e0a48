package actorlog.spring;

import actorlog.ClusterProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The running cluster of one annotation, and the system properties that lead to it. */
final class EmbeddedCluster {
  static final String BEAN = EmbeddedCluster.class.getName();
  static final String BOOT_PROPERTY = "spring.kafka.bootstrap-servers";
  private static final String BROKERS_PROPERTY = "spring.embedded.kafka.brokers";

  final EmbeddedActorlog attributes;

  /** The annotation's topics, with their placeholders resolved. */
  final Set<String> topics;

  private final ClusterProcess process;
  private boolean isStopped;

  /** Returns when the brokers have the topics. */
  EmbeddedCluster(EmbeddedActorlog attributes, UnaryOperator<String> placeholders) {
    this.attributes = attributes;
    topics = Stream.of(attributes.topics()).map(placeholders).collect(Collectors.toSet());
    Properties settings = BrokerSettings.of(attributes, placeholders);
    Listeners.putHandedOutFirst(attributes, settings);
    FixedPorts.settleListeners(attributes, settings);
    boolean hasListeners = settings.containsKey("listeners");
    Listeners.addDefaults(attributes, settings);
    process = start(ClusterFlags.of(attributes, topics, hasListeners), settings);
    propertyNames().forEach(name -> System.setProperty(name, bootstrapServers()));
  }

  String bootstrapServers() {
    return process.bootstrapServers();
  }

  synchronized Optional<ClusterProcess> runningProcess() {
    return isStopped ? Optional.empty() : Optional.of(process);
  }

  synchronized void stop() {
    if (isStopped) {
      return;
    }
    isStopped = true;
    // Spring's KRaft broker leaves them set, and later contexts may depend on their placeholders.
    if (!SpringKafkaTypes.usesKraft(attributes)) {
      propertyNames().forEach(name -> System.getProperties().remove(name, bootstrapServers()));
    }
    process.stop();
  }

  private List<String> propertyNames() {
    String given = attributes.bootstrapServersProperty();
    List<String> names = new ArrayList<>(List.of(BROKERS_PROPERTY));
    names.add(given.isBlank() ? BOOT_PROPERTY : given);
    // Spring Kafka 2 takes the name of the property from this one.
    String named = System.getProperty(BROKERS_PROPERTY + ".property", "");
    if (!named.isBlank() && SpringKafkaTypes.broker().filter(Class::isInterface).isEmpty()) {
      names.add(named);
    }
    return names;
  }

  /** A file keeps passwords out of the list of processes, and may have names that Kafka ignores. */
  private static ClusterProcess start(List<String> flags, Properties settings) {
    try {
      Path file = Files.createTempFile("brokerProperties-", "");
      try {
        try (OutputStream stream = Files.newOutputStream(file)) {
          settings.store(stream, null);
        }
        List<String> all = new ArrayList<>(flags);
        all.add("--properties=" + file);
        // The file is gone when the user reads a message about it.
        return ClusterProcess.start(all, text -> text.replace(file + ": ", "@EmbeddedActorlog: "));
      } finally {
        Files.deleteIfExists(file);
      }
    } catch (IOException error) {
      throw new UncheckedIOException("@EmbeddedActorlog cannot write its broker settings", error);
    }
  }
}
