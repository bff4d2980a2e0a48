// One spelling for each IP address, so that those of ACLs and quotas compare equal to those of sockets.

/** IPv4 as it is, also where it is mapped into IPv6; IPv6 with all eight groups, as Java prints it. */
export function canonicalAddress(address: string): string {
  if (!address.includes(':')) return address
  const plain = address.toLowerCase().replace(/%.*/s, '')
  if (plain.startsWith('::ffff:') && plain.includes('.')) return plain.slice('::ffff:'.length)
  const [head = [], tail = []] = plain.split('::').map((half) => (half ? half.split(':') : []))
  const zeros = new Array<string>(Math.max(0, 8 - head.length - tail.length)).fill('0')
  return [...head, ...zeros, ...tail].map((group) => group.replace(/^0+(?=.)/, '')).join(':')
}
