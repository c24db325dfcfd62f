import { shorten } from '@ottla/platform'
import { aclHostOf } from './acl-host.ts'
import { ipAddress } from './ip-address.ts'

/** The `metadata.version` (4.4-IV1) from which an ACL's host can be an address range. */
export const ADDRESS_RANGES_LEVEL = 32

const IPV4_RANGE = /^(\d{1,3}(?:\.\d{1,3}){3})\/(\d{1,2})$/
const IPV6_RANGE = /^(\[?[\da-f]*:[\da-f:.]+(?:%[\w.-]+)?\]?)\/\+?(\d{1,9})$/i

/** Whether an ACL's host is meant as a range. It may still be invalid. */
export function isAddressRange(host: string): boolean {
  return host.includes('/')
}

/**
 * Converts a range in CIDR notation to the digit of its address family and its leading bits. A range contains an
 * address if that string is a prefix of the address's. Returns undefined if Kafka rejects the range.
 */
export function parseAddressRange(range: string): string | undefined {
  const [, typed = '', length] = IPV4_RANGE.exec(range) ?? IPV6_RANGE.exec(range) ?? []
  const address = ipAddress(typed)
  // An IPv4 address in IPv6 notation could never match, because such clients count as IPv4.
  if (address === undefined || address.includes(':') !== typed.includes(':')) return undefined
  const bits = toBits(aclHostOf(address))
  return Number(length) < bits.length ? bits.slice(0, 1 + Number(length)) : undefined
}

/** Converts a client's address to the form of `parseAddressRange`. A range stands for all its addresses together. */
export function toAddressBits(clientHost: string): string {
  if (isAddressRange(clientHost)) return parseAddressRange(clientHost) ?? ''
  const host = aclHostOf(clientHost)
  // As in Kafka, no range contains 0.0.0.0.
  return host !== '0.0.0.0' && /^\d+(\.\d+){3}$|:/.test(host) ? toBits(host) : ''
}

/** Whether `range` is a valid range that contains an address, or all of another range. */
export function rangeContains(range: string, host: string): boolean {
  const bits = parseAddressRange(range)
  return bits !== undefined && toAddressBits(host).startsWith(bits)
}

function toBits(host: string): string {
  const [family, separator, radix, width] = host.includes(':') ? ['6', ':', 16, 16] : ['4', '.', 10, 8]
  return host
    .split(separator)
    .reduce((bits, part) => bits + Number.parseInt(part, radix).toString(2).padStart(width, '0'), family)
}

/** Whether a cluster with these features enforces the address ranges in its ACLs. */
export function enforcesAddressRanges(features: readonly { name: string; finalized?: number | undefined }[]): boolean {
  return features.some(({ name, finalized = 0 }) => name === 'metadata.version' && finalized >= ADDRESS_RANGES_LEVEL)
}

/** Returns the reason why a host that is meant as a range cannot match any client. */
export function findRangeProblem(host: string, matchesRanges: boolean): string | undefined {
  if (!isAddressRange(host)) return undefined
  if (!matchesRanges) return 'address ranges need metadata.version 4.4-IV1 or later; ottla features upgrade raises it'
  if (parseAddressRange(host) !== undefined) return undefined
  return `Invalid CIDR notation '${shorten(host, 100)}': expected a range such as 10.0.0.0/8 or 2001:db8::/32`
}
