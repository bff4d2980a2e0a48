// Has a built checkout of a release write the ACLs that `certificates.test.ts` opens. It needs `openssl`:
// `node test/src/releases/write-certificates-main.ts CHECKOUT test/releases/VERSION`.
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { writeArchive } from './archive.ts'
import {
  CERTIFICATES,
  connectAs,
  LOOKALIKE,
  MAPPING_RULES,
  startWithCertificates,
} from './certificate-clients.ts'

const NEW_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '36500']
const UTF8_MASK = CERTIFICATES.utf8.mask

const [checkout, target] = process.argv.slice(2).map((path) => resolve(path))
if (checkout === undefined || target === undefined) throw new Error('usage: CHECKOUT FOLDER')
const { resolve: fileOf } = createRequire(join(checkout, 'packages/actorlog/package.json'))
const library = pathToFileURL(fileOf('actorlog'))
const { Cluster }: typeof import('actorlog') = await import(library.href)
const parent = mkdtempSync(join(tmpdir(), 'actorlog-release-'))
const certificates = join(parent, 'certificates')
mkdirSync(certificates)

certify('authority', { name: 'authority', mask: UTF8_MASK })
certify('broker', { name: 'broker', mask: UTF8_MASK })
certify('lookalike', LOOKALIKE)
for (const [client, subject] of Object.entries(CERTIFICATES)) certify(client, subject)

const WRITE = { operation: 'write', resourceType: 'topic' } as const
const principals: Record<string, Record<string, string>> = {}
for (const rules of MAPPING_RULES) {
  const settings = { 'ssl.principal.mapping.rules': rules }
  await using cluster = await startWithCertificates(Cluster, parent, settings)
  await cluster.admin.createAcls([{ ...WRITE, resourceName: 'denied', principal: 'User:*' }])
  const ofRules: Record<string, string> = {}
  for (const name of Object.keys(CERTIFICATES)) {
    await using client = await connectAs(Cluster, cluster, parent, name)
    // The owner of a token is the principal as this release spells it.
    const { owner: principal } = await client.admin.createDelegationToken()
    await cluster.admin.createAcls([
      { ...WRITE, resourceName: 'denied', principal, permission: 'deny' },
      { ...WRITE, resourceName: 'allowed', principal },
    ])
    ofRules[name] = principal
  }
  principals[rules] = ofRules
}
const expected = `${JSON.stringify(principals, null, 2)}\n`
writeFileSync(join(target, 'certificates.expected.json'), expected)
writeArchive(join(target, 'certificates.tar.gz'), parent, 'data', 'certificates')
rmSync(parent, { recursive: true })

/** Writes `FILE.pem` with a new key and its certificate. */
function certify(file: string, { name, mask }: { name: string; mask: number }): void {
  const isAuthority = file === 'authority'
  const extension = isAuthority ? 'basicConstraints=CA:true' : 'subjectAltName=IP:127.0.0.1'
  const config = join(parent, 'openssl.cnf')
  writeFileSync(
    config,
    `[req]\nprompt=no\nutf8=yes\nstring_mask=MASK:${mask}\ndistinguished_name=subject\nx509_extensions=extensions\n` +
      `[subject]\nO=Shop\nCN=${name}\n[extensions]\n${extension}\n`,
  )
  const issuer = isAuthority ? [] : ['-CA', join(certificates, 'authority.pem')]
  const words = ['req', '-x509', ...NEW_KEY, '-config', config, ...issuer, '-keyout', '-']
  writeFileSync(
    join(certificates, `${file}.pem`),
    execFileSync('openssl', words, { stdio: 'pipe' }),
  )
}
