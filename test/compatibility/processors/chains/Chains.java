// java Chains.java BOOTSTRAP FOLDER STAGES.json: the stages of stages.mjs as one topology of Kafka Streams. It runs until
// its standard input ends.
//
// Kafka Streams closes windows by the fastest source, so its results behind a repartition would depend on chance. Each
// such stage therefore reads topics of its own with an hour of grace, and streams.mjs ends them when they have all records.
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.time.Duration;
import java.util.*;
import java.util.stream.Collectors;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.TimestampExtractor;
import org.apache.kafka.streams.processor.api.*;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.*;

public class Chains {
  static final String PAD = "pad";
  static final Duration GRACE = Duration.ofHours(1);
  static final StreamsBuilder builder = new StreamsBuilder();
  static final Map<String, KStream<String, String>> topics = new HashMap<>();

  final JsonNode stage;
  final String name;
  /** The ids that the processor has called late. chains.mjs checks that each is late in its own partition. */
  final Set<String> late = new HashSet<>();

  Chains(JsonNode stage) {
    this.stage = stage;
    name = stage.get("name").asText();
    stage.path("late").forEach(id -> late.add(id.asText()));
  }

  static int hash(String text, int bound) {
    return Integer.remainderUnsigned(text.hashCode(), 1009) % bound;
  }

  String newKey(String purpose, String id) {
    return "k" + hash(id + " " + purpose + " " + name, 6);
  }

  boolean has(String flag) {
    return stage.path(flag).asBoolean();
  }

  Duration window(String field) {
    return Duration.ofMillis(stage.get("window").get(field).asLong());
  }

  static KStream<String, String> read(JsonNode topic) {
    return topics.computeIfAbsent(topic.get("name").asText(), name -> {
      if (topic.has("kind")) return builder.stream(name + "-streams");
      TimestampExtractor payload = (record, before) -> Long.parseLong(record.value().toString().split("@")[1]);
      return builder.stream(name, Consumed.<String, String>with(payload)).mapValues(value -> value.split("@")[0]);
    });
  }

  KStream<String, String> input(int index) {
    var input = read(stage.get("inputs").get(index)).filterNot((key, id) -> PAD.equals(id));
    return stage.path("keyBy").asText().equals("new") ? input.selectKey((key, id) -> newKey("keyBy", id)) : input;
  }

  KStream<String, String> repartition(KStream<String, String> records, String side) {
    records.to(name + "-streams-" + side);
    return builder.stream(name + "-streams-" + side);
  }

  KStream<String, String> map() {
    return input(0).filter((key, id) -> !has("filters") || hash(id + " filter", 4) > 0).mapValues(id -> id + "'");
  }

  static class WithTime extends ContextualFixedKeyProcessor<String, String, String> {
    public void process(FixedKeyRecord<String, String> it) {
      context().forward(it.withValue(it.value() + "@" + it.timestamp()));
    }
  }

  /** The result of a window has the time of its latest record. It is given the time that the manual names. */
  static class Closed extends ContextualProcessor<Windowed<String>, String, String, String> {
    final boolean isSession;

    Closed(boolean isSession) {
      this.isSession = isSession;
    }

    public void process(Record<Windowed<String>, String> it) {
      var members = Arrays.stream(it.value().trim().split(" +")).map(each -> each.split("@")).toList();
      long latest = members.stream().mapToLong(each -> Long.parseLong(each[1])).max().getAsLong();
      if (it.timestamp() != latest) throw new IllegalStateException(it + " lacks the time of its latest record");
      if (members.get(0)[0].equals(PAD)) return;
      String key = it.key().key(), ids = members.stream().map(each -> each[0]).sorted().collect(Collectors.joining(","));
      long start = it.key().window().start(), end = it.key().window().end();
      String span = start % 60_000 + "-" + end % 60_000;
      context().forward(new Record<>(key, "[" + key + ":" + span + ":" + ids + "]", isSession ? end : end - 1));
    }
  }

  KStream<String, String> windows() {
    boolean isDirect = stage.path("lateness").asText().equals("same"), isSession = stage.get("window").has("gap");
    var all = stage.get("inputs").size() == 1 ? input(0) : input(0).merge(input(1));
    var records = isDirect ? read(stage.get("inputs").get(0))
        : repartition(all.filterNot((key, id) -> late.contains(id)), "in");
    Duration grace = isDirect ? window("grace") : GRACE;
    var grouped = records.processValues(WithTime::new).groupByKey(Grouped.with(Serdes.String(), Serdes.String()));
    Aggregator<String, String, String> collect = (key, id, ids) -> ids + " " + id;
    KTable<Windowed<String>, String> results = isSession
        ? grouped.windowedBy(SessionWindows.ofInactivityGapAndGrace(window("gap"), grace))
            .aggregate(() -> "", collect, (key, ids, more) -> ids + more, Chains.<SessionStore<Bytes, byte[]>>store())
        : grouped.windowedBy(TimeWindows.ofSizeAndGrace(window("size"), grace)
                .advanceBy(window(stage.get("window").has("advance") ? "advance" : "size")))
            .aggregate(() -> "", collect, Chains.<WindowStore<Bytes, byte[]>>store());
    return results.suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded().withLoggingDisabled()))
        .toStream().process(() -> new Closed(isSession));
  }

  static <S extends org.apache.kafka.streams.processor.StateStore> Materialized<String, String, S> store() {
    return Materialized.<String, String, S>with(Serdes.String(), Serdes.String()).withLoggingDisabled();
  }

  /** Whatever the grace, a record that is more than `within` out of order would be sent alone at once. */
  static class InOrder extends ContextualFixedKeyProcessor<String, String, String> {
    final List<FixedKeyRecord<String, String>> held = new ArrayList<>();

    public void process(FixedKeyRecord<String, String> it) {
      held.add(it);
      if (!it.value().equals(PAD)) return;
      held.sort(Comparator.comparingLong(FixedKeyRecord::timestamp));
      for (var each : held) context().forward(each);
      held.clear();
    }
  }

  KStream<String, String> join() {
    var both = repartition(input(0).mapValues(id -> "<" + id).merge(input(1).mapValues(id -> ">" + id)), "in")
        .processValues(InOrder::new);
    var left = both.filter((key, id) -> !id.startsWith(">"));
    var right = both.filter((key, id) -> id.startsWith(">"));
    ValueJoiner<String, String, String> pair = (one, other) -> PAD.equals(one) ? PAD
        : "(" + (one == null ? "none" : one.substring(1)) + "+" + (other == null ? "none" : other.substring(1)) + ")";
    var windows = JoinWindows.ofTimeDifferenceAndGrace(window("within"), GRACE);
    var stores = StreamJoined.with(Serdes.String(), Serdes.String(), Serdes.String()).withLoggingDisabled();
    return switch (stage.get("join").asText()) {
      case "inner" -> left.join(right, pair, windows, stores);
      case "left" -> left.leftJoin(right, pair, windows, stores);
      default -> left.outerJoin(right, pair, windows, stores);
    };
  }

  /** A record that is older than the history finds its row only if that still holds where the history begins. */
  class WithinHistory extends ContextualFixedKeyProcessor<String, String, String> {
    public void process(FixedKeyRecord<String, String> it) {
      var words = it.value().split(" ");
      var horizon = stage.path("horizons").path(words[1]);
      VersionedKeyValueStore<String, String> rows = context().getStateStore(name);
      var row = horizon.isNumber() ? rows.get(it.key(), horizon.asLong()) : null;
      boolean isGone = horizon.isNumber() && (row == null || row.timestamp() > it.timestamp());
      context().forward(isGone ? it.withValue(words[0] + " " + words[1] + " none") : it);
    }
  }

  KStream<String, String> lookup() {
    read(stage.get("table")).filterNot((key, id) -> PAD.equals(id)).to(name + "-streams-table");
    var versions = Stores.persistentVersionedKeyValueStore(name, GRACE.multipliedBy(2));
    var table = builder.table(name + "-streams-table", Materialized.<String, String>as(versions).withLoggingDisabled());
    var records = input(0).map((key, id) -> KeyValue.pair(has("isForeignKey") ? newKey("lookup", id) : key, key + " " + id));
    return repartition(records, "in")
        .leftJoin(table, (record, row) -> record + " " + (row == null ? "none" : row),
            Joined.with(Serdes.String(), Serdes.String(), Serdes.String()).withGracePeriod(GRACE))
        .filterNot((key, joined) -> joined.startsWith(PAD))
        .processValues(WithinHistory::new, name)
        .map((key, joined) -> {
          var words = joined.split(" ");
          return KeyValue.pair(words[0], "(" + words[1] + "=" + words[2] + ")");
        });
  }

  void add() {
    var results = switch (stage.get("kind").asText()) {
      case "map" -> map();
      case "window" -> windows();
      case "join" -> join();
      default -> lookup();
    };
    results.filterNot((key, id) -> PAD.equals(id))
        .map((key, id) -> KeyValue.pair(has("sendsNewKey") ? newKey("send", id) : key,
            has("deletes") && hash(id + " delete", 7) == 0 ? null : id))
        .to(name + "-streams");
  }

  public static void main(String[] args) throws Exception {
    for (var stage : new ObjectMapper().readTree(new File(args[2]))) new Chains(stage).add();
    var settings = new Properties();
    settings.putAll(Map.of("bootstrap.servers", args[0], "application.id", "streams", "state.dir", args[1],
        "commit.interval.ms", 200, "statestore.cache.max.bytes", 0, "max.task.idle.ms", -1,
        "dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class,
        "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class));
    // Otherwise records without a partner are looked for only once a second, and the last ones never.
    settings.put("__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", 0L);
    var streams = new KafkaStreams(builder.build(), settings);
    streams.setStateListener((state, before) -> {
      if (state == KafkaStreams.State.ERROR) Runtime.getRuntime().halt(1);
    });
    streams.start();
    System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }
}
