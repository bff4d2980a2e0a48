import java.net.URI;
import java.net.http.*;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.PullPolicy;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.kafka.*;
import org.testcontainers.lifecycle.Startables;
import org.testcontainers.utility.*;

/** Java's Testcontainers, as its users call it. The argument is a folder with a key store. */
@SuppressWarnings("deprecation")
public class Checks {
  static final DockerImageName CONFLUENT = DockerImageName.parse("confluentinc/cp-kafka:7.6.0");
  static final ProducerRecord<String, String> ORDER = new ProducerRecord<>("orders", "paid");
  static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

  public static void main(String[] args) {
    check("guards find an engine", () -> same(true, DockerClientFactory.instance().isDockerAvailable()));
    check("the first Kafka class, with ZooKeeper and port checks, and with KRaft", Checks::firstClass);
    check("scripts and files in the container", Checks::scripts);
    check("pause, kill, stop and start", Checks::outages);
    check("a schema registry on the network", Checks::registry);
    check("SASL over TLS from copied files", () -> secured(args[0]));
    check("another image fails by its name", () -> {
      try (var other = new GenericContainer<>("postgres:16")) {
        contains("does not support the image postgres:16", failureOf(other::start));
      }
    });
  }

  static void firstClass() throws Exception {
    try (var kafka = new org.testcontainers.containers.KafkaContainer(CONFLUENT).waitingFor(Wait.forListeningPort())) {
      kafka.withImagePullPolicy(PullPolicy.alwaysPull()).start();
      same(0L, send(kafka.getBootstrapServers(), Map.of()));
    }
    try (var kafka = new org.testcontainers.containers.KafkaContainer(CONFLUENT)) {
      kafka.withKraft().withClusterId("YWN0b3Jsb2ctY29tcGF0IQ").start();
      same(0L, send(kafka.getBootstrapServers(), Map.of()));
      try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", kafka.getBootstrapServers()))) {
        same("YWN0b3Jsb2ctY29tcGF0IQ", admin.describeCluster().clusterId().get());
      }
    }
  }

  static void scripts() throws Exception {
    try (var kafka = new KafkaContainer("apache/kafka:3.8.0")) {
      kafka.start();
      var result = kafka.execInContainer("/bin/sh", "-c", """
          cd /opt/kafka/bin; to="--bootstrap-server localhost:9093 --topic orders"
          ./kafka-topics.sh $to --create && printf 'a\\nb\\n' | ./kafka-console-producer.sh $to
          ./kafka-console-consumer.sh $to --from-beginning | head -2 > /tmp/read""");
      same("0 Created topic orders.\n", result.getExitCode() + " " + result.getStdout());
      same("a\nb\n", kafka.copyFileFromContainer("/tmp/read", in -> new String(in.readAllBytes())));
      same(2L, send(kafka.getBootstrapServers(), Map.of()));
    }
  }

  static void outages() throws Exception {
    try (var kafka = new KafkaContainer("apache/kafka:4.0.0")) {
      kafka.start();
      var docker = kafka.getDockerClient();
      var id = kafka.getContainerId();
      Step start = () -> docker.startContainerCmd(id).exec();
      Step[][] outages = {
        {() -> docker.pauseContainerCmd(id).exec(), () -> docker.unpauseContainerCmd(id).exec()},
        {() -> docker.killContainerCmd(id).exec(), start},
        {() -> docker.stopContainerCmd(id).exec(), start},
      };
      try (var producer = producer(kafka.getBootstrapServers(), Map.of())) {
        long offset = producer.send(ORDER).get().offset();
        for (var outage : outages) {
          outage[0].run();
          // A producer that has lost all its brokers forgets its topics, and then blocks in `send` itself.
          var sent = new FutureTask<>(() -> producer.send(ORDER).get());
          Thread.ofPlatform().daemon().start(sent);
          contains("TimeoutException", failureOf(() -> sent.get(300, TimeUnit.MILLISECONDS)));
          outage[1].run();
          same(++offset, sent.get().offset());
        }
      }
    }
  }

  static void registry() throws Exception {
    try (var network = Network.newNetwork();
        var kafka = new ConfluentKafkaContainer(CONFLUENT).withListener("kafka:19092").withNetwork(network);
        var registry = new GenericContainer<>("confluentinc/cp-schema-registry:7.6.0")) {
      registry.withNetwork(network).withExposedPorts(8085).waitingFor(Wait.forHttp("/subjects"))
          .withEnv("SCHEMA_REGISTRY_HOST_NAME", "registry")
          .withEnv("SCHEMA_REGISTRY_LISTENERS", "http://0.0.0.0:8085")
          .withEnv("SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL", "full")
          .withEnv("SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS", "PLAINTEXT://kafka:19092");
      Startables.deepStart(registry, kafka).join();
      var url = URI.create("http://" + registry.getHost() + ":" + registry.getMappedPort(8085));
      contains("FULL", bodyOf(HttpRequest.newBuilder(url.resolve("/config"))));
      contains("\"id\":1", bodyOf(HttpRequest.newBuilder(url.resolve("/subjects/orders-value/versions"))
          .header("Content-Type", "application/json")
          .POST(HttpRequest.BodyPublishers.ofString("{\"schema\":\"\\\"string\\\"\"}"))));
      contains("_schemas", kafka.execInContainer("kafka-topics", "--bootstrap-server", "kafka:19092", "--list").getStdout());
    }
  }

  static void secured(String keys) throws Exception {
    try (var kafka = new ConfluentKafkaContainer(CONFLUENT)) {
      kafka.withEnv("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:SASL_SSL,BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT")
          .withEnv("KAFKA_SASL_ENABLED_MECHANISMS", "PLAIN")
          .withEnv("KAFKA_OPTS", "-Djava.security.auth.login.config=/etc/kafka/jaas.conf")
          .withEnv("KAFKA_SSL_KEYSTORE_FILENAME", "server.p12")
          .withEnv("KAFKA_SSL_KEYSTORE_CREDENTIALS", "password")
          .withCopyToContainer(MountableFile.forHostPath(keys + "/server.p12"), "/etc/kafka/secrets/server.p12")
          .withCopyToContainer(Transferable.of("store-secret"), "/etc/kafka/secrets/password")
          .withCopyToContainer(Transferable.of("KafkaServer { " + PLAIN + "user_app=\"secret\"; };"), "/etc/kafka/jaas.conf")
          .withFileSystemBind(keys, "/keys")
          .start();
      same(0L, send(kafka.getBootstrapServers(), login("secret", keys)));
      contains("SaslAuthenticationException", failureOf(() -> send(kafka.getBootstrapServers(), login("wrong", keys))));
      var lines = login("secret", "/keys").entrySet().stream().map(Object::toString).toList();
      kafka.copyFileToContainer(Transferable.of(String.join("\n", lines)), "/tmp/client.properties");
      var listed = kafka.execInContainer(
          "kafka-topics", "--bootstrap-server", "localhost:9092", "--command-config", "/tmp/client.properties", "--list");
      same("orders\n", listed.getStdout() + listed.getStderr());
    }
  }

  static Map<String, Object> login(String password, String keys) {
    return Map.of("security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN",
        "sasl.jaas.config", PLAIN + "username=\"app\" password=\"" + password + "\";",
        "ssl.truststore.type", "PEM", "ssl.truststore.location", keys + "/server.pem");
  }

  static String bodyOf(HttpRequest.Builder request) throws Exception {
    return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }

  static Producer<String, String> producer(String address, Map<String, Object> more) {
    var settings = new HashMap<>(more);
    settings.put("bootstrap.servers", address);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  static long send(String address, Map<String, Object> more) throws Exception {
    try (var producer = producer(address, more)) {
      return producer.send(ORDER).get().offset();
    }
  }

  interface Step {
    void run() throws Exception;
  }

  /** The exception with its causes, or the empty text. */
  static String failureOf(Step step) {
    var text = new StringBuilder();
    try {
      step.run();
    } catch (Throwable error) {
      for (var each = error; each != null; each = each.getCause()) text.append("\n").append(each);
    }
    return text.toString();
  }

  static void check(String name, Step step) {
    String failure = failureOf(step);
    System.out.println((failure.isEmpty() ? "ok " : "FAILED ") + name + failure);
  }

  static void same(Object wanted, Object got) {
    if (!wanted.equals(got)) throw new AssertionError("wanted " + wanted + ", got " + got);
  }

  static void contains(String part, String text) {
    if (!text.contains(part)) throw new AssertionError("wanted " + part + " in " + text);
  }
}
