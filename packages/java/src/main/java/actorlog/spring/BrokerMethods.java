package actorlog.spring;

import static actorlog.spring.SpringKafkaTypes.isBefore;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The methods of EmbeddedKafkaBroker that we serve. {@link BrokerProxy} finds them by name. */
final class BrokerMethods {
  private final EmbeddedCluster cluster;

  /** As in Spring, only the topics of the annotation and of addTopics. */
  private final Set<String> topics = ConcurrentHashMap.newKeySet();

  private volatile int adminSeconds;

  BrokerMethods(EmbeddedCluster cluster) {
    this.cluster = cluster;
    topics.addAll(cluster.topics);
    adminSeconds = cluster.attributes.adminTimeout();
  }

  /** The cluster has started before its context. Before 3.1, Spring's broker would start again. */
  public void afterPropertiesSet() {
    if (isBefore(3, 1, 0) && cluster.runningProcess().isEmpty()) {
      throw new UnsupportedOperationException(
          "@EmbeddedActorlog cannot serve afterPropertiesSet after destroy: use @DirtiesContext");
    }
  }

  public void destroy() {
    cluster.stop();
  }

  public String getBrokersAsString() {
    return cluster.bootstrapServers();
  }

  /** The jar is not compiled against BrokerAddress, so these have wider types. */
  public Object[] getBrokerAddresses() {
    Class<?> type = SpringKafkaTypes.brokerAddress();
    Method parse = ClassUtils.getMethod(type, "fromAddress", String.class);
    return Stream.of(getBrokersAsString().split(","))
        .map(address -> ReflectionUtils.invokeMethod(parse, null, address))
        .toArray(size -> (Object[]) Array.newInstance(type, size));
  }

  public Object getBrokerAddress(int index) {
    return getBrokerAddresses()[index];
  }

  public int getPartitionsPerTopic() {
    return cluster.attributes.partitions();
  }

  public Set<String> getTopics() {
    return new HashSet<>(topics);
  }

  public BrokerMethods adminTimeout(int seconds) {
    setAdminTimeout(seconds);
    return this;
  }

  public void setAdminTimeout(int seconds) {
    adminSeconds = seconds;
  }

  public void doWithAdmin(java.util.function.Consumer<AdminClient> callback) {
    doWithAdminFunction(
        admin -> {
          callback.accept(admin);
          return null;
        });
  }

  /** Closing waits for the requests that the callback has not waited for. */
  public <T> T doWithAdminFunction(Function<AdminClient, T> callback) {
    try (AdminClient admin = newAdmin()) {
      return callback.apply(admin);
    }
  }

  public void addTopics(String... names) {
    NewTopic[] added = withDefaults(names);
    throwFirstOf(isBefore(4, 2, 1) ? create(added) : createAndList(added));
    topics.addAll(List.of(names));
  }

  public void addTopics(NewTopic... added) {
    throwFirstOf(addTopicsWithResults(added));
  }

  public Map<String, Exception> addTopicsWithResults(String... names) {
    if (listsFailedTopics()) {
      topics.addAll(List.of(names));
    }
    return createAndList(withDefaults(names));
  }

  public Map<String, Exception> addTopicsWithResults(NewTopic... added) {
    Set<String> names = listsFailedTopics() ? topics : new HashSet<>(topics);
    for (NewTopic topic : added) {
      if (!names.add(topic.name())) {
        throw new IllegalArgumentException("topic already exists: " + topic.name());
      }
      if (topic.replicationFactor() > cluster.attributes.count()) {
        throw new IllegalArgumentException(topic.name() + " has more replicas than brokers");
      }
    }
    return createAndList(added);
  }

  /** Before 4.2.1, Spring's broker also lists a topic that it could not create. */
  private static boolean listsFailedTopics() {
    return isBefore(4, 2, 1);
  }

  private Map<String, Exception> createAndList(NewTopic... added) {
    Map<String, Exception> results = create(added);
    results.forEach(
        (name, failure) -> {
          if (failure == null) {
            topics.add(name);
          }
        });
    return results;
  }

  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer) {
    consumeFromAllEmbeddedTopics(consumer, false);
  }

  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer, boolean isAtEnd) {
    consumeFromEmbeddedTopics(consumer, isAtEnd, topics.toArray(String[]::new));
  }

  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, String name) {
    consumeFromEmbeddedTopics(consumer, false, name);
  }

  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, boolean isAtEnd, String name) {
    consumeFromEmbeddedTopics(consumer, isAtEnd, name);
  }

  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, String... names) {
    consumeFromEmbeddedTopics(consumer, false, names);
  }

  /** Before Spring Kafka 2.8.2, the consumer stays where its group or its settings have put it. */
  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, boolean isAtEnd, String... names) {
    for (String name : names) {
      if (!topics.contains(name)) {
        throw new IllegalStateException(name + " is not a topic of the annotation or of addTopics");
      }
    }
    Collection<TopicPartition> partitions = FirstAssignment.await(consumer, List.of(names));
    if (isAtEnd) {
      consumer.seekToEnd(partitions);
    } else if (!isBefore(2, 8, 2)) {
      consumer.seekToBeginning(partitions);
    }
    // The consumer would look for the end only at its next poll, and miss what is sent before.
    partitions.forEach(consumer::position);
  }

  @Override
  public String toString() {
    return "actorlog at " + getBrokersAsString();
  }

  /** The interface Admin has come with kafka-clients 2.4. */
  private AdminClient newAdmin() {
    return AdminClient.create(Map.<String, Object>of("bootstrap.servers", getBrokersAsString()));
  }

  private NewTopic[] withDefaults(String... names) {
    short replicas = (short) cluster.attributes.count();
    return Stream.of(names)
        .distinct()
        .map(name -> new NewTopic(name, getPartitionsPerTopic(), replicas))
        .toArray(NewTopic[]::new);
  }

  /** Returns the failure of each topic, or null for it. */
  private Map<String, Exception> create(NewTopic... added) {
    AdminClient admin = newAdmin();
    try {
      Map<String, Exception> failures = new HashMap<>();
      admin.createTopics(List.of(added)).values().forEach((k, v) -> failures.put(k, failureOf(v)));
      return failures;
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  private Exception failureOf(KafkaFuture<Void> creation) {
    try {
      creation.get(adminSeconds, TimeUnit.SECONDS);
      return null;
    } catch (ExecutionException | TimeoutException failure) {
      return failure;
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
      return interruption;
    }
  }

  private static void throwFirstOf(Map<String, Exception> failures) {
    for (Exception failure : failures.values()) {
      if (failure != null) {
        throw kafkaException(failure);
      }
    }
  }

  /** Early releases of Spring Kafka throw the class of Kafka's broker, not that of its clients. */
  private static RuntimeException kafkaException(Exception cause) {
    boolean isEarly = isBefore(2, 8, 10) || (!isBefore(2, 9, 0) && isBefore(2, 9, 2));
    if (!isEarly) {
      return new KafkaException(cause);
    }
    ClassLoader loader = BrokerMethods.class.getClassLoader();
    Class<?> type = ClassUtils.resolveClassName("kafka.common.KafkaException", loader);
    Constructor<?> withCause = ClassUtils.getConstructorIfAvailable(type, Throwable.class);
    return (RuntimeException) BeanUtils.instantiateClass(withCause, cause);
  }
}
