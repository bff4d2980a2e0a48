// Each type of string in a subject, as it is spelled today and as the releases from 0.2.0 to 0.9.0 spelled it.
import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import t from 'tap'
import { distinguishedName, earlierDistinguishedNames } from './distinguished-name.ts'

const FIXTURE = readFileSync(new URL('../src/fixtures/ec.pem', import.meta.url))
const ORGANIZATION = 'Shop'

/** The fixture with four other bytes as its organization. `openssl` would not write most of them. */
function withOrganization(tag: number, hex: string): X509Certificate {
  const raw = Buffer.from(new X509Certificate(FIXTURE).raw)
  raw.set([tag, ORGANIZATION.length, ...Buffer.from(hex, 'hex')], raw.indexOf(ORGANIZATION) - 2)
  return new X509Certificate(raw)
}

const organizationIn = (subject: string) => subject.split(',O=')[1]

for (const [type, tag, hex, today, java17] of [
  ['UTF8String', 0x0c, '5a6fc3ab', 'Zoë', 'Zoë'],
  ['PrintableString', 0x13, '5a6feb79', 'Zoëy', 'Zo\ufffdy'],
  ['T61String', 0x14, '5a6feb79', 'Zoëy', 'Zo\ufffdy'],
  ['T61String that holds UTF-8', 0x14, '5a6fc3ab', 'ZoÃ«', 'Zoë'],
  ['IA5String', 0x16, '5a6feb79', 'Zoëy', 'Zo\ufffdy'],
  ['BMPString', 0x1e, '005a00eb', 'Zë', '\\00Z\\00\ufffd'],
  ['BMPString whose bytes are another name', 0x1e, '726f6f74', '牯潴', 'root'],
  ['UniversalString', 0x1c, '000000eb', '#1c04000000eb', '#1c04000000eb'],
] as const) {
  t.test(type, async (t) => {
    const certificate = withOrganization(tag, hex)
    t.equal(organizationIn(distinguishedName(certificate)), today)
    t.equal(organizationIn(earlierDistinguishedNames(certificate).java17), java17)
  })
}
