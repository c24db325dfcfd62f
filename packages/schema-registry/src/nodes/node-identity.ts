/**
 * A node's group metadata, in Confluent's JSON format so that nodes of both registries can share a group. Each node
 * advertises its address, and the group leader chooses the registry leader.
 */
export interface NodeIdentity {
  readonly scheme: 'http' | 'https'
  readonly host: string
  readonly port: number
  /** Whether the node can be elected leader. */
  readonly isEligible: boolean
  /** Whether the node is the current leader. */
  readonly isLeader: boolean
}

/** The result of an election. If there is no leader, no node may write. */
export interface NodeAssignment {
  readonly leader: NodeIdentity | undefined
}

export interface NodeMember {
  readonly memberId: string
  readonly identity: NodeIdentity
}

const VERSION = 1
const NO_ERROR = 0
/** Confluent's error code for members that advertise the same address. */
const DUPLICATE_URLS = 1

export function urlOf({ scheme, host, port }: Pick<NodeIdentity, 'scheme' | 'host' | 'port'>): string {
  return `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}`
}

export function encodeIdentity(identity: NodeIdentity): Uint8Array {
  return encoder.encode(JSON.stringify(fieldsOf(identity)))
}

export function decodeIdentity(bytes: Uint8Array): NodeIdentity | undefined {
  return identityOf(fieldsIn(bytes))
}

export function encodeAssignment(leader: NodeMember | undefined): Uint8Array {
  const chosen = { master: leader?.memberId ?? null, master_identity: leader && fieldsOf(leader.identity) }
  return encoder.encode(JSON.stringify({ version: VERSION, error: NO_ERROR, ...chosen }))
}

export function decodeAssignment(bytes: Uint8Array): NodeAssignment {
  const fields = fieldsIn(bytes)
  if (fields?.error === DUPLICATE_URLS) return { leader: undefined }
  return { leader: identityOf(fields?.master_identity) }
}

/**
 * Keeps the current leader, so that adding a node changes nothing. Otherwise picks the first eligible node by address.
 */
export function chooseLeader(members: readonly NodeMember[]): NodeMember | undefined {
  const eligible = members.filter(({ identity }) => identity.isEligible)
  const writing = eligible.filter(({ identity }) => identity.isLeader)
  const [first] = (writing.length > 0 ? writing : eligible).toSorted((one, other) =>
    urlOf(one.identity) < urlOf(other.identity) ? -1 : 1,
  )
  return first
}

const encoder = new TextEncoder()
const decoder = new TextDecoder()

function fieldsOf({ scheme, host, port, isEligible, isLeader }: NodeIdentity) {
  return { version: VERSION, host, port, master_eligibility: isEligible, scheme, leader: isLeader }
}

function fieldsIn(bytes: Uint8Array): Readonly<Record<string, unknown>> | undefined {
  try {
    return JSON.parse(decoder.decode(bytes)) ?? undefined
  } catch {
    return undefined
  }
}

function identityOf(given: unknown): NodeIdentity | undefined {
  const { scheme = 'http', host, port, master_eligibility, leader } = (given ?? {}) as Readonly<Record<string, unknown>>
  if (typeof host !== 'string' || typeof port !== 'number' || (scheme !== 'http' && scheme !== 'https'))
    return undefined
  return { scheme, host, port, isEligible: master_eligibility === true, isLeader: leader === true }
}
