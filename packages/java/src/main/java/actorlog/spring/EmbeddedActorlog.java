package actorlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.core.annotation.AliasFor;
import org.springframework.test.context.aot.DisabledInAotMode;

/**
 * Takes the place of Spring Kafka's {@code @EmbeddedKafka}, with the same attributes.
 *
 * <p>Each Spring context gets a cluster, which ends with it. A JUnit Jupiter class without a
 * context gets a cluster for its own tests.
 */
@DisabledInAotMode
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith({ClusterExtension.class, FactsExtension.class})
public @interface EmbeddedActorlog {
  /** Another name for {@link #count}. */
  @AliasFor("count")
  int value() default 1;

  /** How many brokers start. Their ids begin at 0. */
  @AliasFor("value")
  int count() default 1;

  /** The topics to create, each with a replica on every broker. Placeholders are resolved. */
  String[] topics() default {};

  /** The partitions of each of {@link #topics}, and the default of {@code num.partitions}. */
  int partitions() default 2;

  /** A port for each broker, in ascending order without gaps. With 0, the system chooses all. */
  int[] ports() default {0};

  /** Broker settings, as lines of a properties file. Placeholders are resolved. */
  String[] brokerProperties() default {};

  /** A Spring resource with further broker settings. {@link #brokerProperties} override them. */
  String brokerPropertiesLocation() default "";

  /** The system property that gets the addresses, besides spring.embedded.kafka.brokers. */
  String bootstrapServersProperty() default EmbeddedCluster.BOOT_PROPERTY;

  /** How many seconds the bean's {@code addTopics} waits. */
  int adminTimeout() default 10;

  /** Selects the broker settings that Spring gives to KRaft. Under 3.1 and 4, they always apply. */
  boolean kraft() default false;

  /** Both values give the same result, since all brokers stop together. */
  boolean controlledShutdown() default false;

  /** There is no ZooKeeper, so another value is refused. */
  int zookeeperPort() default 0;

  /** There is no ZooKeeper, so another value is refused. */
  int zkConnectionTimeout() default ClusterFlags.ZOOKEEPER_TIMEOUT_MS;

  /** There is no ZooKeeper, so another value is refused. */
  int zkSessionTimeout() default ClusterFlags.ZOOKEEPER_TIMEOUT_MS;
}
