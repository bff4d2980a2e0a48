package judge;

import actorlog.spring.EmbeddedActorlog;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

@EmbeddedActorlog
class SetsPorts extends WithContext {
  @Test
  void sets(@Autowired EmbeddedKafkaBroker broker) {
    broker.kafkaPorts(0);
  }
}

@EmbeddedActorlog
class StartsAgain {
  @Test
  void starts(EmbeddedKafkaBroker broker) {
    broker.destroy();
    broker.afterPropertiesSet();
  }
}

@org.springframework.kafka.test.context.EmbeddedKafka
class BothAnnotations extends SetsPorts {}
