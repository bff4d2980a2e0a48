// java WindowedCount.java BOOTSTRAP FOLDER: the other side of windowed-count.bench.ts. A line
// `load name inputs output` on its standard input starts an application, an empty one ends it; it answers `done`.
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.*;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.state.*;

// All stores are in memory, as a processor's state is. That is faster than RocksDB.
public class WindowedCount {
  static final Duration SIZE = Duration.ofMinutes(1);
  /** With a new key, less would drop a backlog's records as late. */
  static final Duration GRACE = Duration.ofHours(1);
  static final Duration WITHIN = Duration.ofSeconds(10);

  static KStream<String, String> count(KGroupedStream<String, String> grouped, Duration grace) {
    var store = Stores.inMemoryWindowStore("counts", SIZE.plus(grace), SIZE, false);
    return grouped
        .windowedBy(TimeWindows.ofSizeAndGrace(SIZE, grace))
        .count(Materialized.as(store))
        .toStream()
        .map((window, count) -> KeyValue.pair(window.key() + "@" + window.window().start(), count.toString()));
  }

  static WindowBytesStoreSupplier joinStore(String name) {
    return Stores.inMemoryWindowStore(name, WITHIN.multipliedBy(2), WITHIN.multipliedBy(2), true);
  }

  static final ObjectMapper JSON = new ObjectMapper();

  static String withTotal(String text) {
    try {
      var order = (ObjectNode) JSON.readTree(text);
      return JSON.writeValueAsString(order.put("total", order.get("price").asInt() * order.get("count").asInt()));
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  static Topology topology(String load, String inputs, String output) {
    var builder = new StreamsBuilder();
    var input = switch (load) {
      case "join" -> "left";
      case "not-ascii", "json" -> load;
      default -> "input";
    };
    KStream<String, String> records = builder.stream(inputs + "-" + input);
    KStream<String, String> results = switch (load) {
      case "by-key" -> count(records.groupByKey(), Duration.ZERO);
      case "by-new-key" -> count(records.groupBy((key, value) -> value.substring(0, value.indexOf(' '))), GRACE);
      case "map" -> records.mapValues(value -> value.toUpperCase(Locale.ROOT));
      case "not-ascii" -> records.mapValues((key, value) -> value + " f\u00fcr " + key);
      case "json" -> records.mapValues(WindowedCount::withTotal);
      case "lookup" -> {
        GlobalKTable<String, String> names =
            builder.globalTable(inputs + "-table", Materialized.as(Stores.inMemoryKeyValueStore("names")));
        yield records.join(names, (key, value) -> key, (value, name) -> value + " " + name);
      }
      case "join" -> records.join(builder.<String, String>stream(inputs + "-right"), (left, right) -> left + " " + right,
          JoinWindows.ofTimeDifferenceWithNoGrace(WITHIN), StreamJoined.with(joinStore("left"), joinStore("right")));
      default -> throw new IllegalArgumentException(load);
    };
    results.to(output);
    return builder.build();
  }

  public static void main(String[] args) throws Exception {
    var lines = new BufferedReader(new InputStreamReader(System.in));
    KafkaStreams streams = null;
    for (String line; (line = lines.readLine()) != null; System.out.println("done")) {
      if (streams != null) streams.close();
      streams = null;
      if (line.isEmpty()) continue;
      var words = line.split(" ");
      var settings = new Properties();
      settings.putAll(Map.of("bootstrap.servers", args[0], "application.id", words[1], "state.dir", args[1],
          "processing.guarantee", "exactly_once_v2", "num.stream.threads", "1",
          "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class));
      streams = new KafkaStreams(topology(words[0], words[2], words[3]), settings);
      streams.start();
    }
  }
}
