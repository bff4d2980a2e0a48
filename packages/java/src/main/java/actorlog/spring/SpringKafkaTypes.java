package actorlog.spring;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ReflectionUtils;

/** The types of the user's spring-kafka-test. They differ by release, and all may be missing. */
final class SpringKafkaTypes {
  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  private SpringKafkaTypes() {}

  /** An interface from 3.1 on, and a class before. */
  static Optional<Class<?>> broker() {
    return find("EmbeddedKafkaBroker");
  }

  /** The types of the broker that Spring would start, beginning with its own class. */
  static List<Class<?>> brokerTypes(EmbeddedActorlog attributes) {
    String own = usesKraft(attributes) ? "EmbeddedKafkaKraftBroker" : "EmbeddedKafkaZKBroker";
    return Stream.concat(find(own).stream(), broker().stream()).collect(Collectors.toList());
  }

  /** Compares with the release in the manifest of spring-kafka-test. False if there is none. */
  static boolean isBefore(int major, int minor, int patch) {
    return broker()
        .map(type -> type.getPackage().getImplementationVersion())
        .map(text -> NUMBER.matcher(text).results().mapToInt(it -> Integer.parseInt(it.group())))
        .filter(numbers -> Arrays.compare(numbers.toArray(), new int[] {major, minor, patch}) < 0)
        .isPresent();
  }

  static Class<?> brokerAddress() {
    return find("core.BrokerAddress").orElseThrow();
  }

  /** The variable that {@code EmbeddedKafkaCondition.getBroker()} reads. It has no setter. */
  @SuppressWarnings("unchecked")
  static Optional<ThreadLocal<Object>> brokerOfCondition() {
    Optional<Field> field =
        find("condition.EmbeddedKafkaCondition")
            .map(type -> ReflectionUtils.findField(type, "BROKERS", ThreadLocal.class));
    field.ifPresent(ReflectionUtils::makeAccessible);
    return field.map(it -> (ThreadLocal<Object>) ReflectionUtils.getField(it, null));
  }

  static Optional<Class<? extends Annotation>> annotation() {
    return find("context.EmbeddedKafka").map(type -> type.asSubclass(Annotation.class));
  }

  /** Whether Spring would start KRaft. It is the default in 3.1, and the only mode from 4 on. */
  static boolean usesKraft(EmbeddedActorlog attributes) {
    return attributes.kraft()
        || defaultOf("zookeeperPort").isEmpty()
        || defaultOf("kraft").equals(Optional.of(true));
  }

  private static Optional<Object> defaultOf(String attribute) {
    return annotation().map(type -> AnnotationUtils.getDefaultValue(type, attribute));
  }

  private static Optional<Class<?>> find(String name) {
    ClassLoader loader = SpringKafkaTypes.class.getClassLoader();
    try {
      return Optional.of(Class.forName("org.springframework.kafka.test." + name, false, loader));
    } catch (ClassNotFoundException | NoClassDefFoundError missing) {
      return Optional.empty();
    }
  }
}
