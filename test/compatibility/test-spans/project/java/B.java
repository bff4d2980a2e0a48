import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("The second shop")
class B {
  @ParameterizedTest
  @ValueSource(strings = {"b1", "b2", "b3"})
  void shop(String name) throws Exception {
    Step.run(name, name.equals("b2"));
  }
}
