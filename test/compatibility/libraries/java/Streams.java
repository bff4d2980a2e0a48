package billing;

import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;

public class Streams {
  public static void main(String[] arguments) {
    var builder = new StreamsBuilder();
    builder.stream("orders", Consumed.with(Serdes.String(), Serdes.String())).to("invoices");
    var config = new StreamsConfig(Map.of("bootstrap.servers", System.getenv("KAFKA_BROKERS"),
        "application.id", "billing", "state.dir", "state", "processing.guarantee", "exactly_once_v2"));
    new KafkaStreams(builder.build(), config).start();
  }
}
