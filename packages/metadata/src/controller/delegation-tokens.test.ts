// The life of a delegation token: who may renew or expire it, and until when.
import { type Api, decodeMessage, errorCodes as E, encodeRequest } from '@actorlog/protocol'
import {
  createDelegationTokenApi,
  expireDelegationTokenApi,
  renewDelegationTokenApi,
} from '@actorlog/protocol/client'
import t from 'tap'
import { delegationTokenOf, delegationTokensOf } from '../security/records.ts'
import { Cluster } from './cluster.test.kit.ts'

const SETTINGS = {
  'delegation.token.secret.key': 'secret',
  'delegation.token.expiry.time.ms': '100',
  'delegation.token.max.lifetime.ms': '250',
}

class TokenCluster extends Cluster {
  timestamp = 1000

  constructor(settings: object = SETTINGS) {
    super(1, new Map(Object.entries(settings)))
  }

  /** The response, or the envelope's error. */
  send<Q, QI, R, RI>(api: Api<Q, QI, R, RI>, user: string, request: QI): Partial<R> {
    const apiVersion = api.key === createDelegationTokenApi.key ? 3 : 2
    const frame = encodeRequest(api, { apiVersion, correlationId: 1, clientId: null }, request)
    const { responseData, errorCode } = this.ask('envelope', {
      requestData: Buffer.concat(frame).subarray(4),
      requestPrincipal: Buffer.from(`User:${user}`),
      clientHostAddress: new Uint8Array(4),
    })
    if (responseData === null) return { errorCode } as R
    return decodeMessage(api.response, responseData, apiVersion)
  }

  /** Anna asks for a token that Bert may renew. */
  issue(more: object = {}) {
    const renewers = [{ principalType: 'User', principalName: 'bert' }]
    const owner = { ownerPrincipalType: null, ownerPrincipalName: null }
    const request = { ...owner, renewers, maxLifetimeMs: -1, ...more }
    const token = this.send(createDelegationTokenApi, 'anna', request)
    return { hmac: new Uint8Array(), tokenId: '', ...token }
  }

  renew(user: string, hmac: Uint8Array, renewPeriodMs: number) {
    return this.send(renewDelegationTokenApi, user, { hmac, renewPeriodMs })
  }

  expire(user: string, hmac: Uint8Array, expiryTimePeriodMs: number) {
    return this.send(expireDelegationTokenApi, user, { hmac, expiryTimePeriodMs })
  }
}

t.test("a token lives as long as was asked, within the cluster's limits", async (t) => {
  const cluster = new TokenCluster()
  const times = [-1, 0, 50, 999].map((maxLifetimeMs) => {
    const { expiryTimestampMs, maxTimestampMs } = cluster.issue({ maxLifetimeMs })
    return `${expiryTimestampMs} ${maxTimestampMs}`
  })
  t.same(times, ['1100 1250', '1100 1250', '1050 1050', '1100 1250'])
  t.match(cluster.issue({ ownerPrincipalType: 'User', ownerPrincipalName: 'cleo' }), {
    ...{ principalType: 'User', principalName: 'cleo' },
    tokenRequesterPrincipalName: 'anna',
  })
})

t.test('the owner and the renewers may renew a token, up to its lifetime', async (t) => {
  const cluster = new TokenCluster()
  const { hmac } = cluster.issue()
  cluster.timestamp = 1100
  t.same(cluster.renew('cleo', hmac, 10), { errorCode: E.DELEGATION_TOKEN_OWNER_MISMATCH })
  for (const wrong of [hmac.subarray(1), new Uint8Array(hmac.length)])
    t.same(cluster.renew('anna', wrong, 10), { errorCode: E.DELEGATION_TOKEN_NOT_FOUND })
  const ends = [10, -1, 0, 999].map((ms) => cluster.renew('bert', hmac, ms).expiryTimestampMs)
  t.same(ends, [1110, 1200, 1200, 1200])
  cluster.timestamp = 1200
  t.equal(cluster.renew('anna', hmac, -1).expiryTimestampMs, 1250)
  cluster.timestamp = 1251
  t.same(cluster.renew('anna', hmac, -1), { errorCode: E.DELEGATION_TOKEN_EXPIRED })
})

t.test(
  'a token is removed by a negative period, or by the next one after it expired',
  async (t) => {
    const cluster = new TokenCluster()
    const ids = () => delegationTokensOf(cluster.image).map(({ tokenId }) => tokenId)
    const [removed, { hmac, tokenId }] = [cluster.issue(), cluster.issue()]
    t.equal(cluster.expire('anna', removed.hmac, -1).errorCode, 0)
    t.equal(cluster.expire('anna', hmac, 0).expiryTimestampMs, 1000)
    t.same(ids(), [tokenId])
    t.equal(delegationTokenOf(cluster.image, tokenId, 1000)?.owner, 'User:anna')
    t.equal(delegationTokenOf(cluster.image, tokenId, 1001), undefined)
    cluster.timestamp = 1001
    const next = cluster.issue()
    t.same(ids(), [next.tokenId])
  },
)

t.test('tokens need a secret key, and metadata.version 3.6-IV2', async (t) => {
  t.equal(new TokenCluster({}).issue().errorCode, E.DELEGATION_TOKEN_AUTH_DISABLED)
  const at = (featureLevel: number) => {
    const cluster = new TokenCluster()
    cluster.write([{ type: 'featureLevel', body: { name: 'metadata.version', featureLevel } }])
    return cluster.issue().errorCode
  }
  t.same([at(13), at(14)], [E.UNSUPPORTED_VERSION, 0])
})
