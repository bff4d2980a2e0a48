package judge;

import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;

/** A client without a password can use only the listener that Spring hands out. */
abstract class HandsOut {
  static final String USERS =
      ".plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_shop=\"word\";";

  @Test
  void topics(EmbeddedKafkaBroker broker) throws Exception {
    Seen.topics(getClass().getSimpleName(), broker.getBrokersAsString(), "orders");
  }
}

/** For ZooKeeper. */
@EmbeddedKafka(topics = "orders", brokerProperties = {
    "listeners=SASL_PLAINTEXT://localhost:0,PLAINTEXT://localhost:0",
    "sasl.enabled.mechanisms=PLAIN", "listener.name.sasl_plaintext" + HandsOut.USERS})
class PlaintextListener extends HandsOut {}

/** For ZooKeeper. `run` writes a free port in place of the number. */
@EmbeddedKafka(topics = "orders", ports = 11110, brokerProperties = {
    "listeners=PLAINTEXT://localhost:0,SHOP://localhost:11110", "inter.broker.listener.name=SHOP",
    "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,SHOP:PLAINTEXT",
    "sasl.enabled.mechanisms=PLAIN", "listener.name.plaintext" + HandsOut.USERS})
class ListenerOfPorts extends HandsOut {}

/** For KRaft. No setting says what EXTERNAL is. */
@EmbeddedKafka(topics = "orders", brokerProperties = "listeners=EXTERNAL://localhost:0,CONTROLLER://localhost:0")
class UnmappedListener extends HandsOut {}

/** For KRaft. */
@EmbeddedKafka(topics = "orders", brokerProperties = {
    "listeners=SECURED://localhost:0,EXTERNAL://localhost:0,CONTROLLER://localhost:0",
    "listener.security.protocol.map=SECURED:SASL_PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT",
    "sasl.enabled.mechanisms=PLAIN", "listener.name.secured" + HandsOut.USERS})
class ExternalListener extends HandsOut {}

@EmbeddedKafka
class DefaultListener {
  @Test
  void name(EmbeddedKafkaBroker broker) throws Exception {
    Seen.print("default listener", Seen.settings(broker.getBrokersAsString()).get("listeners").value().split(":")[0]);
  }
}
