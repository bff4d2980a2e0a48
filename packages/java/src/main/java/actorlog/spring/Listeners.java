package actorlog.spring;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Properties;

/** The listeners that Spring's broker has by default, and the one whose address it hands out. */
final class Listeners {
  private static final String LISTENERS = "listeners";
  private static final String PROTOCOLS = "listener.security.protocol.map";

  /** The listener for clients in Kafka's test kit, which is Spring's KRaft broker. */
  private static final String EXTERNAL = "EXTERNAL";

  private Listeners() {}

  /** Other settings may name the default listener, as in {@code listener.name.external.}. */
  static void addDefaults(EmbeddedActorlog attributes, Properties settings) {
    if (!SpringKafkaTypes.usesKraft(attributes)) {
      return;
    }
    if (!settings.containsKey("advertised.listeners")) {
      settings.putIfAbsent(LISTENERS, EXTERNAL + "://localhost:0");
    }
    List<String> protocols = itemsOf(settings, PROTOCOLS);
    if (protocols.stream().noneMatch(item -> isOf(EXTERNAL, item))) {
      protocols.add(EXTERNAL + ":PLAINTEXT");
      settings.put(PROTOCOLS, String.join(",", protocols));
    }
  }

  /** The cluster hands out the address of its first listener. */
  static void putHandedOutFirst(EmbeddedActorlog attributes, Properties settings) {
    List<String> listeners = itemsOf(settings, LISTENERS);
    if (listeners.size() < 2) {
      return;
    }
    Comparator<String> order = Comparator.comparing(item -> !isSpringsChoice(attributes, item));
    listeners.sort(order.thenComparing(item -> !isOf("PLAINTEXT", item)));
    settings.put(LISTENERS, String.join(",", listeners));
  }

  /** With ZooKeeper, Spring looks for the listener PLAINTEXT only if {@code ports} has no port. */
  private static boolean isSpringsChoice(EmbeddedActorlog attributes, String listener) {
    if (SpringKafkaTypes.usesKraft(attributes)) {
      return isOf(EXTERNAL, listener);
    }
    int[] ports = attributes.ports();
    return ports.length > 0 && ports[0] != 0 && listener.endsWith(":" + ports[0]);
  }

  private static boolean isOf(String name, String item) {
    return item.split(":", 2)[0].trim().toUpperCase(Locale.ROOT).equals(name);
  }

  private static List<String> itemsOf(Properties settings, String name) {
    String text = settings.getProperty(name, "").trim();
    return new ArrayList<>(text.isEmpty() ? List.of() : List.of(text.split("\\s*,\\s*")));
  }
}
