package actorlog.spring;

import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.springframework.context.ApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/** Gives a class that has no Spring context its cluster, and the broker as a parameter. */
final class ClusterExtension implements ExecutionCondition, ParameterResolver {
  private static final Namespace NAMESPACE = Namespace.create(ClusterExtension.class);

  /** Only a condition runs before the constructor of a class with the lifecycle PER_CLASS. */
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (context.getTestMethod().isEmpty() && !hasSpringContext(context)) {
      context.getTestClass().ifPresent(testClass -> startFor(testClass, context));
    }
    return ConditionEvaluationResult.enabled("@EmbeddedActorlog disables no test");
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return runningOf(context) != null
        && SpringKafkaTypes.broker().filter(it -> it.isAssignableFrom(type)).isPresent();
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return runningOf(context).broker.orElseThrow(BrokerProxy::refusal);
  }

  /** The cluster of a test's class, or of its Spring context. */
  static Optional<EmbeddedCluster> clusterOf(ExtensionContext test) {
    if (!hasSpringContext(test)) {
      return Optional.ofNullable(runningOf(test)).map(running -> running.cluster);
    }
    ApplicationContext beans = SpringExtension.getApplicationContext(test);
    return beans.containsBean(EmbeddedCluster.BEAN)
        ? Optional.of(beans.getBean(EmbeddedCluster.BEAN, EmbeddedCluster.class))
        : Optional.empty();
  }

  private static void startFor(Class<?> testClass, ExtensionContext context) {
    EmbeddedActorlog attributes =
        AnnotatedElementUtils.findMergedAnnotation(testClass, EmbeddedActorlog.class);
    if (attributes == null) {
      return;
    }
    ClusterCustomizerFactory.refuseBothAnnotations(testClass);
    Running outer = runningOf(context);
    if (outer == null) {
      context.getStore(NAMESPACE).put(Running.class, new Running(attributes));
    } else if (!outer.cluster.attributes.equals(attributes)) {
      System.err.println(
          "warning: @EmbeddedActorlog of "
              + testClass.getName()
              + " has no effect: as with @EmbeddedKafka, it gets its enclosing class's cluster");
    }
  }

  /** A store also has the values of the enclosing classes. */
  private static Running runningOf(ExtensionContext context) {
    return context.getStore(NAMESPACE).get(Running.class, Running.class);
  }

  private static boolean hasSpringContext(ExtensionContext context) {
    return AnnotationSupport.findRepeatableAnnotations(context.getElement(), ExtendWith.class)
            .stream()
            .flatMap(annotation -> Stream.of(annotation.value()))
            .anyMatch(SpringExtension.class::isAssignableFrom)
        || context.getParent().filter(ClusterExtension::hasSpringContext).isPresent();
  }

  /** JUnit closes it after the class. Its releases differ in the interface that they look for. */
  private static final class Running implements Store.CloseableResource, AutoCloseable {
    final EmbeddedCluster cluster;
    final Optional<Object> broker;

    Running(EmbeddedActorlog attributes) {
      cluster = new EmbeddedCluster(attributes, UnaryOperator.identity());
      broker = BrokerProxy.of(cluster);
      SpringKafkaTypes.brokerOfCondition().ifPresent(variable -> broker.ifPresent(variable::set));
    }

    @Override
    public void close() {
      SpringKafkaTypes.brokerOfCondition().ifPresent(ThreadLocal::remove);
      cluster.stop();
    }
  }
}
