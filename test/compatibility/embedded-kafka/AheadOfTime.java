import java.util.stream.Stream;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.test.context.aot.TestContextAotGenerator;

/** Processes a test class as the build of a native image does, and throws if that fails. It needs Spring 6. */
public class AheadOfTime {
  public static void main(String[] names) throws Exception {
    new TestContextAotGenerator(new InMemoryGeneratedFiles()).processAheadOfTime(Stream.of(Class.forName("judge." + names[0])));
    System.out.println("processed " + names[0]);
    System.exit(0);
  }
}
