// Requests in a version that the brokers do not serve. An old client may only be probing, so it is a note.
import { plural } from '@actorlog/io-interfaces/wording'
import type { RefusedVersion } from '../tap/events.ts'
import type { Check } from './finding.ts'

export const versionRefused: Check = {
  name: 'version-refused',
  promise: 'the brokers serve the API versions of the client',
  breach: 'the brokers refuse an API version of the client',
  isQuick: true,
  // A client that finds no version in common with the brokers sends no such request at all.
  applies: ({ history }) => history.reads.length + history.sends.counts.sent > 0,
  find: ({ history }) =>
    [...history.protocol.refusedVersions.values()].map((refused) => ({
      severity: 'note',
      blame: 'application',
      summary: `${refused.api} v${refused.version} was refused ${plural(refused.count, 'time')}`,
      count: 0,
      story: [{ atMs: refused.atMs, text: refusalText(refused) }],
      remedy: versionRemedy(refused),
    })),
  // Without these the application has shown only half of its work.
  doubts: ({ history }) =>
    [...history.protocol.refusedVersions.values()]
      .filter(
        ({ api }) =>
          (api === 'Produce' && history.sends.counts.sent === 0) ||
          (api === 'Fetch' && history.counts.fetched === 0),
      )
      .map(({ api, version }) => ({
        reason: `no ${api} request succeeded: v${version} was refused as unsupported`,
      })),
}

export function refusalText({ api, version }: RefusedVersion): string {
  return `${api} v${version} was sent, and refused as unsupported`
}

export function versionRemedy({ api, served }: RefusedVersion): string {
  const range = served === undefined ? `no ${api}` : `${api} v${served[0]} to v${served[1]}`
  return `brokers serve ${range}; upgrade the client, or set the Kafka version in its configuration`
}
