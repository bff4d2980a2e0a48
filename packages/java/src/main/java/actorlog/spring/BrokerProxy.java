package actorlog.spring;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Optional;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.ProxyFactory;

/**
 * A subclass of the broker that Spring Kafka would start, with the methods of {@link
 * BrokerMethods}. No constructor of that class runs.
 *
 * <p>The class differs by release, so it is extended when a test runs. A method of a later release
 * then also gets a clear error.
 */
final class BrokerProxy implements MethodInterceptor {
  private final BrokerMethods methods;

  private BrokerProxy(BrokerMethods methods) {
    this.methods = methods;
  }

  /** Empty without spring-kafka-test, or if none of its types can be loaded. */
  static Optional<Object> of(EmbeddedCluster cluster) {
    return SpringKafkaTypes.brokerTypes(cluster.attributes).stream()
        .flatMap(type -> of(type, cluster).stream())
        .findFirst();
  }

  /** Spring's classes need the jars of Kafka's broker, which a project may have excluded. */
  private static Optional<Object> of(Class<?> type, EmbeddedCluster cluster) {
    try {
      ProxyFactory factory = new ProxyFactory();
      factory.setTargetClass(type);
      factory.setProxyTargetClass(true);
      factory.setOpaque(true);
      factory.addAdvice(new BrokerProxy(new BrokerMethods(cluster)));
      return Optional.of(factory.getProxy(type.getClassLoader()));
    } catch (LinkageError | AopConfigException unusable) {
      return Optional.empty();
    }
  }

  /** For a test that asks for the broker, if there is none. */
  static RuntimeException refusal() {
    return new IllegalStateException(
        "@EmbeddedActorlog cannot load Spring's broker class: it needs the jars of Apache Kafka"
            + " that spring-kafka-test depends on. Or use the property"
            + " spring.embedded.kafka.brokers");
  }

  @Override
  public Object invoke(MethodInvocation call) throws Throwable {
    Method method = call.getMethod();
    try {
      Method own = BrokerMethods.class.getMethod(method.getName(), method.getParameterTypes());
      Object result = own.invoke(methods, call.getArguments());
      return result == methods ? ((ProxyMethodInvocation) call).getProxy() : result;
    } catch (NoSuchMethodException missing) {
      throw new UnsupportedOperationException(
          "@EmbeddedActorlog cannot serve EmbeddedKafkaBroker."
              + method.getName()
              + ": this JVM runs neither Apache Kafka nor ZooKeeper, and a running cluster keeps"
              + " what the annotation's attributes have given it");
    } catch (InvocationTargetException failure) {
      throw failure.getCause();
    }
  }
}
