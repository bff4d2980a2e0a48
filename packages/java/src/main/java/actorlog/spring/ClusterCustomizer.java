package actorlog.spring;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/** Gives a context its cluster. Spring shares a context among classes with equal customizers. */
final class ClusterCustomizer implements ContextCustomizer {
  private final EmbeddedActorlog attributes;

  ClusterCustomizer(EmbeddedActorlog attributes) {
    this.attributes = attributes;
  }

  @Override
  public void customizeContext(
      ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
    DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
    EmbeddedCluster cluster =
        new EmbeddedCluster(attributes, context.getEnvironment()::resolvePlaceholders);
    // This also stops the cluster of a context that fails, or that never creates the bean.
    beans.registerDisposableBean(EmbeddedCluster.BEAN, cluster::stop);
    beans.registerSingleton(EmbeddedCluster.BEAN, cluster);
    // Before Spring 6.1, a bean definition with a supplier would fail a build ahead of time.
    SpringKafkaTypes.brokerTypes(attributes).stream()
        .findFirst()
        .ifPresent(type -> beans.registerSingleton(BrokerBean.NAME, new BrokerBean(type, cluster)));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ClusterCustomizer
        && attributes.equals(((ClusterCustomizer) other).attributes);
  }

  @Override
  public int hashCode() {
    return attributes.hashCode();
  }
}
