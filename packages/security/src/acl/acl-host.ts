const MAPPED_PREFIX = '::ffff:'
const IPV6_GROUPS = 8

/**
 * Converts a socket address to the Java format that ACL hosts use: `::1` becomes `0:0:0:0:0:0:0:1`. An IPv4 client of a
 * dual-stack listener counts as IPv4. The zone of a link-local address is dropped.
 */
export function aclHostOf(address: string): string {
  if (!address.includes(':')) return address
  if (address.startsWith(MAPPED_PREFIX) && address.includes('.')) return address.slice(MAPPED_PREFIX.length)
  const [head = '', tail = ''] = address.replace(/%.*$/, '').toLowerCase().split('::')
  const before = groupsIn(head)
  const after = groupsIn(tail)
  const zeros = new Array<string>(Math.max(0, IPV6_GROUPS - before.length - after.length)).fill('0')
  return [...before, ...zeros, ...after].join(':')
}

function groupsIn(text: string): string[] {
  return text === '' ? [] : text.split(':').map((group) => group.replace(/^0+(?=.)/, ''))
}
