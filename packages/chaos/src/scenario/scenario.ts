// The form in which people write plans: usual values are left out, durations are texts, targets are words, and faults
// may recur. Plain data, so that YAML, JSON and TypeScript are equivalent.
import type { Duration } from '@actorlog/client/duration'
import type { TemporalDuration } from '@actorlog/io-interfaces'
import type { Aim, DeliveryExpectation, Where } from '../plan/application.ts'
import type { Json } from '../plan/json.ts'
import type { Target } from '../plan/target.ts'

/** The description of one or more runs; `compileScenario` makes the plan for one seed. */
export interface Scenario {
  /** The name of the scenario in reports. The default is `scenario`. */
  readonly name?: string
  /** The seed for everything that the scenario leaves to chance. The default is the seed of the run, or 1. */
  readonly seed?: string | number
  /** The brokers and their settings. The default is three brokers. */
  readonly cluster?: ScenarioCluster
  /**
   * The topics that exist at the start. List every topic that the application uses and does not create, also its retry
   * and dead-letter topics.
   */
  readonly topics?: readonly ScenarioTopic[]
  /** The traffic: feeds and HTTP requests for your application, or the simulator's own clients. */
  readonly workloads?: readonly ScenarioWorkload[]
  /** The faults, and when each begins. Without this field, `chaos run` uses its standard battery; `[]` means none. */
  readonly faults?: readonly ScenarioFault[]
  /** With true, `chaos run` uses its standard battery, and the `faults` of the file follow it. */
  readonly battery?: boolean
  /** How long faults may begin. The default is 60s. In a simulation this is virtual time. */
  readonly time?: Duration
  /** How the cluster is healed at the end, and how long it has to recover. */
  readonly heal?: ScenarioHealing
  /** The ids of the checks that a simulation makes. The default is all of them. */
  readonly checks?: readonly string[]
  /** What the application must achieve: records in a topic, or a command that succeeds. */
  readonly expect?: readonly ScenarioExpectation[]
  /**
   * How many processes of the application run at a time, up to 16. The default is 1. Each gets its number, from 1, in
   * `ACTORLOG_INSTANCE`.
   */
  readonly instances?: number
  /** The programs of a system, up to 8, which `chaos run` starts instead of a command after `--`. */
  readonly applications?: readonly {
    /** The name by which faults choose the application, and by which the report calls it. */
    readonly name: string
    /** A line for the shell, or a list of a program and its arguments. It runs in the current folder. */
    readonly command: string | readonly string[]
    /** How many processes of this application run at a time, up to 16. The default is 1. */
    readonly instances?: number
    /** The container that the command starts, as with `--container`. */
    readonly container?: string
    /** Further variables for this application, such as `{ LOG_LEVEL: debug }`. */
    readonly env?: Readonly<Record<string, string | number | boolean>>
  }[]
  /** The databases and other TCP services that `chaos run` puts a proxy in front of. You start them before the run. */
  readonly services?: readonly {
    /** The name by which faults choose the service. The default is `env`, or else the port. */
    readonly name?: string
    /** Where the service listens: `host:port`, a URL, or a port alone. The default is what `env` holds. */
    readonly address?: string | number
    /** The variable in which the application gets that address, with the proxy in place of the host and port. */
    readonly env?: string
    /**
     * For an application that has the address written into it: the port on this machine at which the proxy listens.
     * The service itself must then run at another `address`.
     */
    readonly listen?: number
  }[]
  /**
   * The databases, up to 4, in which `chaos run` finds the tables and totals that the application writes, and checks
   * them. A server also gets a proxy, as under `services`.
   */
  readonly databases?: readonly {
    /** The variable that holds the URL of PostgreSQL, MySQL, MariaDB or MongoDB, or the path of a file of SQLite. */
    readonly env?: string
    /** The URL or the path itself. With `env`, the application gets it in that variable. */
    readonly address?: string
    /** For an application that has the address written into it: the port at which the proxy listens. */
    readonly listen?: number
  }[]
  /**
   * What `chaos run` does not check in those databases: a table such as `sessions`, a column such as
   * `payments.attempts`, or with `lines:count` the number of a table's rows for each input.
   */
  readonly ignoreTables?: readonly string[]
  /**
   * How often the application's slowest job writes to those databases, up to 5m. `chaos run` waits for that job before
   * it chooses the tables. The default is 10s. The default of `heal.within` is at least three such intervals.
   */
  readonly jobInterval?: Duration
  /**
   * What the application's topics, tables and collections are for, as in `{ orders.failed: dead-letters }`. The roles
   * are `result`, `retry`, `dead-letters` and `notice`. By default the content decides. `topic:NAME` and `table:NAME`
   * tell a topic from a table of the same name.
   */
  readonly roles?: Readonly<Record<string, 'result' | 'retry' | 'dead-letters' | 'notice'>>
  /**
   * The words after `actorlog chaos run`, as `--save` writes them. Only `roles` may stand beside this field. A word
   * with a secret is a list of parts, in which `{ env: NAME }` stands for the value of a variable.
   */
  readonly commandLine?: readonly (
    | string
    | readonly (
        | string
        | {
            /** The name of the variable whose value stands here. */
            readonly env: string
          }
      )[]
  )[]
  /** Numbers outside the cluster that inputs add to, such as a balance. `chaos run` checks them after each fault. */
  readonly totals?: readonly {
    /** A line for the shell, or a list of words, that prints the number; or an SQL query of the database. */
    readonly command: string | readonly string[]
    /** `count`, or the field whose sum it is, such as `value.amount`. By default the run without faults shows which. */
    readonly of?: string
  }[]
  /**
   * Whether crashes and pauses are repeated at the moments when work is half done. The default is true for `chaos run`,
   * and false in a simulation.
   */
  readonly search?: boolean
  /** The names of findings that are listed, and do not fail the run. */
  readonly accept?: readonly string[]
}

/** An output outside the cluster, which `chaos run` takes in the place of a topic. */
export type ScenarioStore =
  | {
      /**
       * A line for the shell, or a list of words, that prints the stored ids, one on each line; or an SQL query of the
       * database.
       */
      readonly stored: string | readonly string[]
    }
  | {
      /** The variable in which the application gets the URL of a built-in HTTP server that records its calls. */
      readonly receiver: string
    }

/** Records of one topic that must appear in another, or a command that checks an outside store. */
export type ScenarioExpectation =
  | {
      /**
       * The input topic or store, each record of which must have one in `to`. Without it, each record that the
       * application sent to a topic in `to` must be there, and a store is compared as with `--stored`.
       */
      readonly from?: string | ScenarioStore
      /** The output topic or store. In a list any will do; name the main output first. */
      readonly to: string | ScenarioStore | readonly (string | ScenarioStore)[]
      /**
       * What identifies a record in both topics: `key` (the default), `value`, a JSON field such as `value.order.id` or
       * `key.id`, or `header.NAME`. No two records may have the same id.
       */
      readonly by?: string
      /**
       * Where the output has the id, if not at `by`: a field, a list of fields, or `anywhere`, which finds it as a word
       * in the key, value or headers.
       */
      readonly as?: string | readonly string[]
      /** Which records of `from` count, as conditions by field, such as `{ 'value.amount': { min: 100 } }`. */
      readonly where?: Where
      /**
       * `at-least-once` (the default) allows duplicates, `at-most-once` allows losses, and `exactly-once` allows
       * neither. For a store in `to`, the default is `exactly-once`. Only committed transactions count.
       */
      readonly delivery?: DeliveryExpectation['delivery']
      /**
       * With true, records that share a partition in both topics must first appear in the same order. With `key`, only
       * records with the same input key must, and they must also reach one partition.
       */
      readonly ordered?: boolean | 'key'
      /** How long after healing output is awaited. Default: `heal.within`. */
      readonly within?: Duration
    }
  /** A line for the shell, or a program and its arguments; it must exit with 0. */
  | {
      /**
       * A line for the shell, or a list of words, that exits with 0 if the result is right. It must only read, and runs
       * for at most 60 s. It gets `KAFKA_BROKERS`, and the number of fed records in `ACTORLOG_FED`.
       */
      readonly command: string | readonly string[]
      /** Empties the store before each run; a simulation needs it to run more than once. */
      readonly reset?: string | readonly string[]
      /** The field of the fed records whose values it prints, as in `missing ID` and `twice ID`. Default `key`. */
      readonly by?: string
      /** How long after healing its success is awaited. Default: `heal.within`. */
      readonly within?: Duration
    }

/** The brokers: three by default. */
export interface ScenarioCluster {
  /** The number of brokers, from 1 to 32. The default is 3. */
  readonly brokers?: number
  /** The number of dedicated controllers, up to 9. With 0, the default, the brokers are the controllers. */
  readonly controllers?: number
  /** The number of disks of each broker, 1 or 2. */
  readonly disks?: number
  /** The processing time of a node per message, in µs. Default: none. */
  readonly messageUs?: number
  /** The timing of a simulated cluster: `fast`, `kafka` or `default`. `chaos run` always uses the default. */
  readonly timing?: 'default' | 'fast' | 'kafka'
  /** The release of Kafka to serve: `3.9` for old clients, `4.4` for its new features. Default: `4.3`. */
  readonly kafkaVersion?: '3.9' | '4.3' | '4.4' | 3.9 | 4.3 | 4.4
  /** The settings of the brokers, under Kafka's names. */
  readonly properties?: Readonly<Record<string, string | number | boolean>>
  /** Levels below those of a new cluster, for `group.version`, `share.version` and `transaction.version`. */
  readonly features?: Readonly<Record<string, number>>
  /** The rack of each broker. The list has one entry for each. */
  readonly racks?: readonly string[]
  /** How the simulated network behaves without faults. */
  readonly network?: {
    /** The shortest time of a delivery. The default is 0.2 ms. */
    readonly delayMsMin?: Duration
    /** The longest usual time of a delivery. The default is 2 ms. */
    readonly delayMsMax?: Duration
    /** The share of deliveries that take up to ten times longer, from 0 (the default) to 1. */
    readonly slowRate?: number
    /** The most bytes in one delivery. With 0, the default, bytes arrive as they were written. */
    readonly segmentBytesMax?: number
  }
}

/** A topic: one partition on up to three brokers by default. */
export interface ScenarioTopic {
  /** The name of the topic. */
  readonly name: string
  /** The number of partitions, up to 10,000. The default is 1. */
  readonly partitions?: number
  /** The number of replicas of each partition. The default is the number of brokers, but at most 3. */
  readonly replicas?: number
  /** The settings of the topic under Kafka's names, such as `cleanup.policy`. */
  readonly config?: Readonly<Record<string, string | number | boolean>>
}

/** A workload; parameters left out get their mildest values. */
export interface ScenarioWorkload {
  /**
   * `feed` writes records for your application, and `http` sends it requests. The other kinds, such as `queue`, are
   * clients of the simulator.
   */
  readonly kind: string
  /** A name that tells this workload from others of its kind. */
  readonly id?: string
  /** The parameters of the kind. */
  readonly params?: ScenarioParams
}

/** The parameters of a workload or a fault, by their names. */
export type ScenarioParams = Readonly<Record<string, Json | TemporalDuration>>

/** A fault without its time. Parameters left out are drawn from the seed. */
export interface FaultWords {
  /** The kind of the fault, such as `kill`. `actorlog chaos faults` lists them. */
  readonly kind: string
  /** A target as in plans, or words: `leader of orders-0`, `broker-2`, `controller`, `minority`. */
  readonly target?: Target | string
  /** The parameters of the kind. Those that are left out are drawn from the seed. */
  readonly params?: ScenarioParams
}

/** An event that triggers a fault. */
export type ScenarioTrigger =
  | {
      /** A place in the broker's code, such as `isr.shrink`. The fault begins when a simulated broker reaches it. */
      readonly place: string
      /** Which occurrence begins the fault, counted from 1. The default is the first. */
      readonly nth?: number
    }
  | {
      /** An operation of a client. For `chaos run` it is `commit`, `send`, `fetch` or `transaction`. */
      readonly operation: string
      /**
       * Whether the operation must have succeeded (`ok`), failed (`fail`), or ended with an unknown outcome (`info`).
       */
      readonly outcome?: 'ok' | 'fail' | 'info'
      /** Which occurrence begins the fault, counted from 1. The default is the first. */
      readonly nth?: number
    }

/** When a fault begins, how long it lasts, and how often it recurs. Exactly one of `at`, `every` and `on`. */
export interface ScenarioMoment {
  /** The time at which the fault begins, such as `5s`. */
  readonly at?: Duration
  /** Recurs every `8s`, or at random intervals of `8s±4s`. */
  readonly every?: string | Duration
  /** With `every`, the time from which the fault recurs. */
  readonly from?: Duration
  /** With `every`, the time after which the fault no longer recurs. */
  readonly until?: Duration
  /** With `every`, how many occurrences may be active at once. */
  readonly maxOverlap?: number
  /** The event at which the fault begins. */
  readonly on?: ScenarioTrigger
  /** How long the fault lasts before it is healed. */
  readonly for?: Duration
  /**
   * The moment in the application's work that `crash-client` or `pause-client` waits for. Without it, the moments that
   * apply take turns.
   */
  readonly after?: Aim
}

/** A fault and its time; with `oneOf`, one of several is drawn for each occurrence. */
export type ScenarioFault = ScenarioMoment &
  (
    | FaultWords
    | {
        /** Several faults, of which one is drawn each time. */
        readonly oneOf: readonly FaultWords[]
      }
  )

/** How the cluster is healed at the end. */
export interface ScenarioHealing {
  /** With `all`, the default, every broker is healed. With `core`, which only `sim` has, only a majority is. */
  readonly mode?: 'all' | 'core'
  /** How long the cluster and the application have to catch up after healing. The default is 60s. */
  readonly within?: Duration
}
