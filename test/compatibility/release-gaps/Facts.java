// Prints what a release of Apache Kafka has, from its own jars, or what a running broker shows to that release's client.
// Each line is `KIND NAME`, a tab and a value.
//
//   java Facts.java [HOST:PORT]
import java.io.DataInputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.metadata.MetadataRecordType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;

public class Facts {
  public static void main(String[] arguments) throws Exception {
    if (arguments.length == 0) ofJars();
    else ofBroker(arguments[0]);
  }

  static void print(String kind, String name, Object value) {
    System.out.println(kind + " " + name + "\t" + value);
  }

  static void ofJars() throws Exception {
    for (ApiKeys api : ApiKeys.apisForListener(ListenerType.BROKER)) {
      if (api.hasValidVersion()) printApi(api, api.oldestVersion(), api.latestVersion(false));
    }
    for (Errors error : Errors.values()) print("error", error.name(), error.code());
    for (MetadataRecordType type : MetadataRecordType.values()) {
      print("record", "metadata " + type.id(), type.highestSupportedVersion());
    }
    for (String log : List.of("group", "share", "transaction")) printCoordinatorRecords(log);
    MetadataVersion newest = MetadataVersion.LATEST_PRODUCTION;
    print("feature", MetadataVersion.FEATURE_NAME, newest.featureLevel());
    print("new-cluster", MetadataVersion.FEATURE_NAME, newest.featureLevel());
    for (Feature feature : Feature.PRODUCTION_FEATURES) {
      print("feature", feature.featureName(), feature.latestProduction());
      print("new-cluster", feature.featureName(), feature.defaultLevel(newest));
    }
    printDefaults("broker", AbstractKafkaConfig.CONFIG_DEF.configKeys().values());
    printDefaults("topic", LogConfig.configKeys().values());
    printDefaults("group", GroupConfig.CONFIG_DEF.configKeys().values());
    printDefaults("client-metrics", ClientMetricsConfigs.configDef().configKeys().values());
  }

  static void printApi(ApiKeys api, int oldest, int newest) {
    print("api", api.name, api.id);
    for (int version = oldest; version <= newest; version++) print("version", api.name + " " + version, "");
  }

  /** The three coordinators have an enum of the same name each, without a common interface. */
  static void printCoordinatorRecords(String log) throws Exception {
    Class<?> types = Class.forName("org.apache.kafka.coordinator." + log + ".generated.CoordinatorRecordType");
    for (Object type : types.getEnumConstants()) {
      Object id = types.getMethod("id").invoke(type);
      print("record", log + " " + id, types.getMethod("highestSupportedVersion").invoke(type));
    }
  }

  /** Kafka accepts its internal settings, but does not describe them to clients. */
  static void printDefaults(String owner, Collection<ConfigDef.ConfigKey> keys) {
    for (ConfigDef.ConfigKey key : keys) {
      String text = key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : null;
      if (key.internalConfig) print("internal-setting", owner + " " + key.name, text);
      else print(owner + "-setting", key.name, text);
      String range = key.validator instanceof ConfigDef.Range ? " " + key.validator : "";
      print("values", owner + " " + key.name, key.type.name().toLowerCase(Locale.ROOT) + range);
    }
  }

  static void ofBroker(String address) throws Exception {
    for (var api : apiVersions(address).data().apiKeys()) {
      if (ApiKeys.hasId(api.apiKey())) printApi(ApiKeys.forId(api.apiKey()), api.minVersion(), api.maxVersion());
    }
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      var features = admin.describeFeatures().featureMetadata().get();
      features.supportedFeatures().forEach((name, range) -> print("feature", name, range.maxVersion()));
      features.finalizedFeatures().forEach((name, range) -> print("new-cluster", name, range.maxVersionLevel()));
      printDescribed(admin, "broker", new ConfigResource(ConfigResource.Type.BROKER, "1"));
      printDescribed(admin, "topic", new ConfigResource(ConfigResource.Type.TOPIC, "plain"));
      printDescribed(admin, "group", new ConfigResource(ConfigResource.Type.GROUP, "plain"));
      printDescribed(admin, "client-metrics", new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "plain"));
    }
  }

  /** The admin client does not show this response. */
  static ApiVersionsResponse apiVersions(String address) throws Exception {
    String[] parts = address.split(":");
    RequestHeader header = new RequestHeader(ApiKeys.API_VERSIONS, (short) 3, "facts", 1);
    ByteBuffer request = new ApiVersionsRequest.Builder().build((short) 3).serializeWithHeader(header);
    try (Socket socket = new Socket(parts[0], Integer.parseInt(parts[1]))) {
      socket.getOutputStream().write(ByteBuffer.allocate(4 + request.remaining()).putInt(request.remaining()).put(request).array());
      DataInputStream input = new DataInputStream(socket.getInputStream());
      return (ApiVersionsResponse) AbstractResponse.parseResponse(ByteBuffer.wrap(input.readNBytes(input.readInt())), header);
    }
  }

  static void printDescribed(Admin admin, String owner, ConfigResource resource) throws Exception {
    var options = new DescribeConfigsOptions().includeSynonyms(true);
    for (ConfigEntry entry : admin.describeConfigs(List.of(resource), options).all().get().get(resource).entries()) {
      print(owner + "-setting", entry.name(), defaultOf(entry));
    }
  }

  /** The default of a setting that the cluster was started with is among its synonyms. */
  static String defaultOf(ConfigEntry entry) {
    if (entry.source() == ConfigEntry.ConfigSource.DEFAULT_CONFIG) return entry.value();
    for (var synonym : entry.synonyms()) {
      if (synonym.source() == ConfigEntry.ConfigSource.DEFAULT_CONFIG) return synonym.value();
    }
    return null;
  }
}
