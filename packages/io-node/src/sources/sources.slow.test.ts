// Goes through all that Node offers in the places where it has clocks and chance. A release of Node that adds a
// member fails here, until `clocks.ts` or `chance.ts` lists it, or this file says why it is neither.
import crypto from 'node:crypto'
import { performance } from 'node:perf_hooks'
import t from 'tap'
import { CHANCE } from './chance.ts'
import { CLOCKS } from './clocks.ts'
import { callWithSources } from './swapped.ts'
import { unwrapped, wrapSources } from './wrapped.ts'

/** Why a member needs no wrapper. */
interface Others {
  /** Its result follows from its arguments and its object, or it has none. A class's own members are not meant. */
  fixed?: string
  /** It describes the machine or the process, as `process.pid` does. A replay's comparison is the guard for those. */
  ofProcess?: string
  /** It calls a source that is listed, or `swapped.ts` replaces it. */
  follows?: string
}

const { subtle } = crypto.webcrypto
const DIFFIE_HELLMAN = 'computeSecret getPrime getGenerator getPublicKey getPrivateKey'

const PLACES: Record<string, [object, Others]> = {
  crypto: [
    crypto,
    {
      fixed: `argon2 argon2Sync checkPrime checkPrimeSync createCipheriv createDecipheriv createDiffieHellmanGroup
        createECDH createHash createHmac createMac createPrivateKey createPublicKey createSecretKey createSign
        createVerify diffieHellman getCipherInfo getDiffieHellman hkdf hkdfSync parsePKCS12 pbkdf2 pbkdf2Sync
        privateDecrypt privateEncrypt publicDecrypt scrypt scryptSync setEngine timingSafeEqual setFips verify hash
        decapsulate Certificate Cipheriv Decipheriv DiffieHellman DiffieHellmanGroup ECDH Hash Hmac KeyObject Sign
        Verify X509Certificate constants webcrypto subtle`,
      ofProcess: 'getCiphers getCurves getHashes getMacs getFips fips secureHeapUsed',
      follows: 'getRandomValues',
    },
  ],
  Sign: [crypto.Sign.prototype, { fixed: '_write update' }],
  ECDH: [
    crypto.ECDH.prototype,
    { fixed: 'computeSecret setPrivateKey setPublicKey getPrivateKey getPublicKey' },
  ],
  DiffieHellman: [
    crypto.DiffieHellman.prototype,
    { fixed: `${DIFFIE_HELLMAN} setPublicKey setPrivateKey` },
  ],
  DiffieHellmanGroup: [crypto.DiffieHellmanGroup.prototype, { fixed: DIFFIE_HELLMAN }],
  webcrypto: [crypto.webcrypto, { fixed: 'subtle' }],
  subtle: [
    subtle,
    {
      fixed: `decrypt verify digest deriveKey deriveBits importKey exportKey unwrapKey getPublicKey decapsulateBits
        decapsulateKey`,
    },
  ],
  performance: [
    Object.getPrototypeOf(performance),
    {
      fixed: `clearMarks clearMeasures clearResourceTimings setResourceTimingBufferSize markResourceTiming timerify
        onresourcetimingbufferfull`,
      ofProcess: 'getEntries getEntriesByName getEntriesByType eventLoopUtilization nodeTiming',
      follows: 'now toJSON',
    },
  ],
  process: [
    process,
    {
      fixed: `binding dlopen reallyExit loadEnvFile kill exit execve ref unref finalization openStdin emitWarning
        setUncaughtExceptionCaptureCallback addUncaughtExceptionCaptureCallback nextTick setSourceMapsEnabled
        emit getBuiltinModule abort chdir initgroups setgroups setegid seteuid setgid setuid`,
      ofProcess: `version versions arch platform release moduleLoadList domain exitCode config getActiveResourcesInfo
        cpuUsage threadCpuUsage resourceUsage memoryUsage constrainedMemory availableMemory getuid geteuid getgid
        getegid getgroups allowedNodeEnvironmentFlags features hasUncaughtExceptionCaptureCallback sourceMapsEnabled
        stdout stdin stderr umask cwd env title argv execArgv pid ppid execPath debugPort argv0 report mainModule
        channel connected send disconnect`,
    },
  ],
  hrtime: [process.hrtime, { fixed: 'length name prototype' }],
  Intl: [
    Intl,
    {
      fixed: `getCanonicalLocales supportedValuesOf DateTimeFormat NumberFormat Collator PluralRules
        RelativeTimeFormat ListFormat Locale DisplayNames Segmenter DurationFormat`,
    },
  ],
  DateTimeFormat: [
    Intl.DateTimeFormat.prototype,
    { fixed: 'resolvedOptions formatRange formatRangeToParts' },
  ],
  'Temporal.Now': [Temporal.Now, { ofProcess: 'timeZoneId' }],
}

/** Members with an underscore are Node's own. Web Crypto has its methods on a prototype. */
function membersOf(owner: object): string[] {
  const isInstance = owner === crypto.webcrypto || owner === subtle
  const names = Object.getOwnPropertyNames(isInstance ? Object.getPrototypeOf(owner) : owner)
  return names.filter((it) => it !== 'constructor' && !it.startsWith('_'))
}

function unclassified(owner: object, others: Others): string[] {
  const listed = [...CLOCKS, ...CHANCE].filter((it) => it.owner() === owner).map((it) => it.key)
  const known = new Set([...listed, ...Object.values(others).join(' ').split(/\s+/)])
  return membersOf(owner).filter((it) => !known.has(it))
}

t.test('each member is a clock, a source of chance, or known to be neither', async (t) => {
  for (const [name, [owner, others]] of Object.entries(PLACES))
    t.same(unclassified(owner, others), [], name)
  t.same(unclassified({ randomUUIDv8() {} }, {}), ['randomUUIDv8'])
})

t.test('each listed source exists, and gets its wrapper', async (t) => {
  wrapSources()
  for (const { owner, key } of [...CLOCKS, ...CHANCE]) {
    const found = Object.getOwnPropertyDescriptor(owner(), key)?.get ?? Object(owner())[key]
    t.ok(typeof found === 'function' && unwrapped(found) !== found, key)
  }
})

t.test('a signature counts as a draw exactly if it differs each time', async (t) => {
  wrapSources()
  const keyOf = (type: string, options = {}) =>
    Reflect.apply(crypto.generateKeyPairSync, crypto, [type, options]).privateKey
  const rsa = keyOf('rsa', { modulusLength: 1024 })
  const pem = rsa.export({ type: 'pkcs8', format: 'pem' })
  const keys = [
    ['sha256', rsa],
    ['sha256', pem],
    ['sha256', Buffer.from(pem)],
    ['sha256', { key: pem, padding: crypto.constants.RSA_PKCS1_PSS_PADDING }],
    ['sha256', { key: keyOf('ec', { namedCurve: 'P-256' }), dsaEncoding: 'ieee-p1363' }],
    [null, keyOf('ed25519')],
    [null, keyOf('ml-dsa-44')],
  ]
  for (const [digest, key] of keys) {
    const calls: string[] = []
    const sources = {
      hasOwnDate: true,
      read: () => undefined,
      uuid: () => undefined,
      drawn: (call: string) => void calls.push(call),
    }
    const sign = (): Buffer => crypto.sign(digest, Buffer.from('text'), key)
    const isSame = callWithSources(sources, sign, undefined, undefined).equals(sign())
    t.same(calls, isSame ? [] : ['crypto.sign()'])
  }
})
