// IP addresses and CIDR ranges as strings of bits, so that a range contains the addresses that begin with it.
// ipaddr.js would not do for ACLs: it reads `010.0.0.0/8` as octal where Kafka reads decimal, and it takes `10/8`.

const IPV4 = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/
const IPV6_GROUP = /^[0-9a-f]{1,4}$/i
const IPV6_BITS = 128

/** The address family, a colon, and the bits of the address; undefined if the text is no address. */
export function ipBits(address: string): string | undefined {
  const [family, bits] = address.includes(':') ? [6, ipv6Bits(address)] : [4, ipv4Bits(address)]
  return bits && `${family}:${bits}`
}

/** What `ipBits` begins with for all addresses of a range such as `10.0.0.0/8`; undefined if the text is no range. */
export function ipRangeBits(range: string): string | undefined {
  const [, address = '', length] = /^([^/]+)\/(\d{1,3})$/.exec(range) ?? []
  const bits = ipBits(address)
  const end = '4:'.length + Number(length)
  return bits === undefined || end > bits.length ? undefined : bits.slice(0, end)
}

function ipv4Bits(address: string): string | undefined {
  const bytes = IPV4.exec(address)?.slice(1).map(Number)
  if (bytes === undefined || bytes.some((byte) => byte > 255)) return undefined
  return bytes.map((byte) => byte.toString(2).padStart(8, '0')).join('')
}

function ipv6Bits(address: string): string | undefined {
  const halves = address
    .split('::')
    .map((half) => (half === '' ? [] : half.split(':').map(groupBits)))
  if (halves.length > 2 || halves.flat().includes(undefined)) return undefined
  const [head = '', tail] = halves.map((groups) => groups.join(''))
  if (tail === undefined) return head.length === IPV6_BITS ? head : undefined
  const zeros = IPV6_BITS - head.length - tail.length
  return zeros > 0 ? head + '0'.repeat(zeros) + tail : undefined
}

function groupBits(group: string): string | undefined {
  if (!IPV6_GROUP.test(group)) return ipv4Bits(group)
  return Number.parseInt(group, 16).toString(2).padStart(16, '0')
}
