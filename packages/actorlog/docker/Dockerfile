# From the root of a checkout: docker build -f packages/actorlog/docker/Dockerfile -t actorlog .
FROM node:26-slim AS build
WORKDIR /checkout
COPY . .
RUN npm pack -w actorlog

FROM node:26-slim
COPY --from=build /checkout/actorlog-*.tgz /tmp/
ENV ACTORLOG_HOME=/var/lib/actorlog ACTORLOG_PROGRAM_COPY=off ACTORLOG_IMAGE=1
RUN npm install --global /tmp/actorlog-*.tgz \
  && npm cache clean --force \
  && rm /tmp/actorlog-*.tgz \
  && actorlog __image install
# The user `node`. Kubernetes can check runAsNonRoot only against a number.
USER 1000:1000
VOLUME /var/lib/actorlog
EXPOSE 9092-9094 9080
HEALTHCHECK --interval=5s --timeout=10s --start-period=5m CMD ["actorlog", "wait", "ready", "--timeout", "5s"]
ENTRYPOINT ["sh", "/usr/local/bin/actorlog-entrypoint"]
CMD ["start", "--host", "0.0.0.0", "--console-host", "0.0.0.0"]
