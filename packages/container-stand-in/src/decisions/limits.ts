// The bounds of what requests can make the engine hold.

export const CONTAINERS_MAX = 64
export const NETWORKS_MAX = 1024
export const CONNECTIONS_MAX = 1024
export const JSON_BYTES_MAX: number = 1024 * 1024
/** The bound of one archive, and of all files of a container. */
export const FILE_BYTES_MAX: number = 64 * 1024 * 1024
/** The bound of the files of all containers, together with the requests that are being received. */
export const TOTAL_BYTES_MAX: number = 256 * 1024 * 1024
export const FILES_MAX = 1024
export const PORTS_MAX = 32
/** The commands and background jobs that run in one container at once. */
export const PROCESSES_MAX = 64
/** The commands of a container whose exit code can still be read. */
export const EXECS_KEPT = 256
/** The bound of output that nobody has read yet, of a command's words, and of a script's variables. */
export const OUTPUT_BYTES_MAX: number = 16 * 1024 * 1024
export const VARIABLES_MAX = 4096
/** The background jobs of one script, also those that have ended. */
export const JOBS_MAX = 1024
/** The instructions of a compiled pattern. The time of a search is linear in them and in the text. */
export const PATTERN_SIZE_MAX = 1000
export const SCRIPT_DEPTH_MAX = 32
export const LOG_BYTES_MAX: number = 1024 * 1024
/** How many different refusals, warnings and images are remembered. */
export const MESSAGES_MAX = 200
export const RYUK_FILTERS_MAX = 1024
export const RYUK_LINE_LENGTH_MAX = 4096
