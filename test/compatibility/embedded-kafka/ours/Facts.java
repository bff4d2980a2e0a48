package judge;

import static org.junit.jupiter.api.Assertions.fail;

import actorlog.spring.EmbeddedActorlog;
import java.util.List;
import org.apache.kafka.clients.admin.*;
import org.junit.jupiter.api.*;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@TestMethodOrder(MethodOrderer.MethodName.class)
abstract class FailsSecond {
  @Test
  void first() throws Exception {
    create("of-passed-test");
  }

  @Test
  @DirtiesContext
  void second() throws Exception {
    create("of-failed-test");
    fail("on purpose");
  }

  private static void create(String topic) throws Exception {
    try (var admin = Seen.admin(System.getProperty(Seen.BROKERS))) {
      admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }
  }
}

@SpringJUnitConfig(Empty.class)
@EmbeddedActorlog(topics = "facts")
class FailsInContext extends FailsSecond {}

@EmbeddedActorlog
class FailsWithoutContext extends FailsSecond {}
