import type { Acl, Admin } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { UsageError } from '@ottla/record-io'
import { aclHostOf, findRangeProblem, ipAddress, isAddressRange, WILDCARD } from '@ottla/security/acl'

/**
 * Validates and normalizes an ACL host. Brokers compare hosts as strings, so a name or a short IPv6 address
 * would never match.
 */
export function parseAclHost(text: string, label: string): string {
  if (text === WILDCARD || (isAddressRange(text) && findRangeProblem(text, true) === undefined)) return text
  const address = isAddressRange(text) ? undefined : ipAddress(text)
  // A short IPv4 address, such as 10.1, is more likely a mistake than 10.0.0.1.
  if (address !== undefined && (address === text || text.includes(':'))) return aclHostOf(address)
  throw new UsageError(`${label}: '${text}' is not a valid IP address or range, such as 10.0.0.7 or 10.0.0.0/8`)
}

/** Throws if the cluster would reject or ignore an address range of these ACLs. */
export async function requireEnforcedRanges(admin: Admin, acls: readonly Acl[]): Promise<void> {
  const isEnforced = await admin.acls.enforcesRanges(acls)
  for (const { host } of acls) {
    const problem = findRangeProblem(host, isEnforced)
    if (problem !== undefined) throw new KafkaError('UNSUPPORTED_VERSION', problem)
  }
}
