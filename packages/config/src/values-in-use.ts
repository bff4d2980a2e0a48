// The values that a broker here uses where they are not those of the catalogue, which has Kafka's defaults.
// DescribeConfigs reports these.
import { STANDARD_AUTHORIZER } from './broker-rules.ts'

/** What is used unless a value is given: all nodes share a process, so they answer sooner than other machines. */
export const OWN_DEFAULTS = {
  'controller.quorum.election.backoff.max.ms': 60,
  'controller.quorum.election.timeout.ms': 200,
  'controller.quorum.fetch.timeout.ms': 1200,
  'controller.quorum.request.timeout.ms': 400,
  'controller.quorum.retry.backoff.ms': 20,
  'initial.broker.registration.timeout.ms': 2_147_483_647,
  'replica.fetch.backoff.ms': 50,
  'replica.socket.timeout.ms': 1500,
} as const

const DEFAULTS: ReadonlyMap<string, number> = new Map(Object.entries(OWN_DEFAULTS))

/** What is used whatever is given. `without-effect.ts` has the reasons. */
const FIXED: readonly (readonly [value: string, names: RegExp])[] = [
  ['0', /^(controller\.quorum|(group|share)\.coordinator)\.append\.linger\.ms$/],
  ['0', /^metadata\.max\.idle\.interval\.ms$/],
  ['8388608', /^controller\.quorum\.fetch\.max\.bytes$/],
  ['1048576', /^controller\.quorum\.fetch\.snapshot\.max\.bytes$/],
  ['1', /^(alter\.log\.dirs\.)?replication\.quota\.window\./],
  ['true', /^controlled\.shutdown\.enable$/],
  ['false', /^(log\.preallocate|transaction\.two\.phase\.commit\.enable|unstable\..*\.enable)$/],
  ['simple', /^group\.share\.assignors$/],
]

/** The value of a broker setting that nobody has changed at runtime; undefined if it is the one that was read. */
export function valueInUse(
  name: string,
  read: string | null,
  isGiven: boolean,
): string | undefined {
  // Kafka's earlier authorizers are accepted, but there is only this one.
  if (name === 'authorizer.class.name' && read?.trim()) return STANDARD_AUTHORIZER
  const fixed = FIXED.find(([, names]) => names.test(name))?.[0]
  return fixed ?? (isGiven ? undefined : DEFAULTS.get(name)?.toString())
}
