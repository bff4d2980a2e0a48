// The bounds of what requests can make the engine hold.

export const CONTAINERS_MAX = 64
export const NETWORKS_MAX = 1024
export const CONNECTIONS_MAX = 1024
export const JSON_BYTES_MAX: number = 1024 * 1024
/** The bound of one archive, and of all files of a container. */
export const FILE_BYTES_MAX: number = 64 * 1024 * 1024
export const FILES_MAX = 1024
export const PORTS_MAX = 32
/** The commands and background jobs that run in one container at once. */
export const PROCESSES_MAX = 64
/** The commands of a container whose exit code can still be read. */
export const EXECS_KEPT = 256
/** The bound of output that nobody has read yet, and of a word in a script. */
export const OUTPUT_BYTES_MAX: number = 16 * 1024 * 1024
export const SCRIPT_DEPTH_MAX = 32
export const LOG_BYTES_MAX: number = 1024 * 1024
/** How many different refusals, warnings and images are remembered. */
export const MESSAGES_MAX = 200
