package actorlog.spring;

import org.springframework.beans.factory.FactoryBean;

/** The bean of the broker. Spring's class for it loads slowly, so that waits for an injection. */
final class BrokerBean implements FactoryBean<Object> {
  static final String NAME = "embeddedKafka";

  private final Class<?> type;
  private final EmbeddedCluster cluster;

  BrokerBean(Class<?> type, EmbeddedCluster cluster) {
    this.type = type;
    this.cluster = cluster;
  }

  @Override
  public Object getObject() {
    return BrokerProxy.of(cluster).orElseThrow(BrokerProxy::refusal);
  }

  @Override
  public Class<?> getObjectType() {
    return type;
  }
}
