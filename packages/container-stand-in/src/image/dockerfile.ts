// The steps that make actorlog's image from its tarball. The checkout's Dockerfile ends with the same steps.
import { IMAGE_HOME, REFUSALS_FOLDER } from '../decisions/image-layout.ts'

/** 'own': for users, by its name. 'stand-in': for `exec --docker`, with no port or health check that Kafka's lack. */
export type ImageVariant = 'own' | 'stand-in'

const COMMON = `FROM node:26-slim
COPY actorlog-*.tgz /tmp/
ENV ACTORLOG_HOME=${IMAGE_HOME} ACTORLOG_PROGRAM_COPY=off ACTORLOG_IMAGE=1
RUN npm install --global /tmp/actorlog-*.tgz \\
  && npm cache clean --force \\
  && rm /tmp/actorlog-*.tgz \\
  && actorlog __image install
# The user \`node\`. Kubernetes can check runAsNonRoot only against a number.
USER 1000:1000
VOLUME ${IMAGE_HOME}
`

const ENDS: Readonly<Record<ImageVariant, string>> = {
  own: `EXPOSE 9092-9094 9080
HEALTHCHECK --interval=5s --timeout=10s --start-period=5m CMD ["actorlog", "wait", "ready", "--timeout", "5s"]
ENTRYPOINT ["sh", "/usr/local/bin/actorlog-entrypoint"]
CMD ["start", "--host", "0.0.0.0", "--console-host", "0.0.0.0"]
`,
  'stand-in': `EXPOSE 9092
ENV PATH=$PATH:${REFUSALS_FOLDER}
ENTRYPOINT []
CMD ["/etc/kafka/docker/run"]
`,
}

export function dockerfileOf(variant: ImageVariant): string {
  return COMMON + ENDS[variant]
}
