// The variables that lead the Testcontainers libraries to this engine.

/** These describe another engine, and would make a library use TLS or another address. */
export const OTHER_ENGINE_VARIABLES: readonly string[] = [
  'DOCKER_TLS',
  'DOCKER_TLS_VERIFY',
  'DOCKER_CERT_PATH',
  'DOCKER_CONTEXT',
  'TESTCONTAINERS_DOCKER_HOST',
  'TC_HOST',
]

export function engineVariables(address: string): Record<string, string> {
  return {
    DOCKER_HOST: address,
    // Where Ryuk is turned off, the checks of older Java releases start an Alpine container.
    TESTCONTAINERS_CHECKS_DISABLE: 'true',
    // Inside a container of a CI system, the libraries would look for the ports at its gateway.
    TESTCONTAINERS_HOST_OVERRIDE: 'localhost',
    TESTCONTAINERS_CONNECTION_MODE: 'docker_host',
  }
}
