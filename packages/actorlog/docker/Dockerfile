# From the root of a checkout: docker build -f packages/actorlog/docker/Dockerfile -t actorlog .
FROM node:22-slim AS build
WORKDIR /checkout
COPY . .
RUN npm pack -w actorlog

FROM node:22-slim
COPY --from=build /checkout/actorlog-*.tgz /tmp/
COPY packages/actorlog/docker/actorlog-entrypoint /usr/local/bin/
RUN npm install --global /tmp/actorlog-*.tgz \
  && npm cache clean --force \
  && rm /tmp/actorlog-*.tgz \
  && actorlog generate kafka-scripts /usr/bin /opt/kafka/bin /opt/bitnami/kafka/bin \
  && chmod 644 /usr/local/bin/actorlog-entrypoint \
  && install -d -o node -g node /var/lib/actorlog /var/lib/kafka/data
# The user `node`. Kubernetes can check runAsNonRoot only against a number.
USER 1000:1000
ENV ACTORLOG_HOME=/var/lib/actorlog
ENV ACTORLOG_PROGRAM_COPY=off
VOLUME /var/lib/actorlog
EXPOSE 9092-9094 9080
HEALTHCHECK --interval=5s --timeout=10s --start-period=5m CMD ["actorlog", "wait", "ready", "--timeout", "5s"]
ENTRYPOINT ["sh", "/usr/local/bin/actorlog-entrypoint"]
CMD ["start", "--host", "0.0.0.0", "--console-host", "0.0.0.0"]
