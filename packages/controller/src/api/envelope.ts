import { apisByKey, Reader, Writer } from '@ottla/protocol'
import { defaultPrincipalData } from '@ottla/protocol/records'
import { aclHostOf } from '@ottla/security/acl'

/**
 * Encodes the identity of the original client in an Envelope request, as Kafka does:
 *
 *   requestPrincipal   version: int16, then DefaultPrincipalData
 *   clientHostAddress  4 or 16 bytes
 */

const PRINCIPAL_VERSION = 0

/** Encodes a principal such as `User:ann` for an Envelope request. */
export function encodePrincipal(principal: string): Uint8Array {
  const colon = principal.indexOf(':')
  const writer = new Writer()
  writer.int16(PRINCIPAL_VERSION)
  const data = { type: principal.slice(0, colon), name: principal.slice(colon + 1) }
  defaultPrincipalData.write(writer, data, PRINCIPAL_VERSION)
  return writer.finish()
}

/** Decodes the principal of an Envelope request. Throws `DecodeError` if the bytes are malformed. */
export function decodePrincipal(bytes: Uint8Array): string {
  const reader = new Reader(bytes)
  const { type, name } = defaultPrincipalData.read(reader, reader.int16())
  return `${type}:${name}`
}

const IPV4_BYTES = 4
const IPV6_BYTES = 16

/**
 * Encodes a client's IP address for an Envelope request. Any other string, such as the name of a simulated machine,
 * becomes 0.0.0.0.
 */
export function encodeAddress(host: string): Uint8Array {
  const address = aclHostOf(host)
  if (!address.includes(':')) {
    const parts = address.split('.').map(Number)
    const isAddress = parts.length === IPV4_BYTES && parts.every((part) => part >= 0 && part <= 255)
    return Uint8Array.from(isAddress ? parts : [0, 0, 0, 0])
  }
  const groups = address.split(':').map((group) => Number.parseInt(group, 16))
  const bytes = new Uint8Array(IPV6_BYTES)
  for (const [index, group] of groups.slice(0, 8).entries()) bytes.set([group >> 8, group & 255], 2 * index)
  return bytes
}

/** Decodes an IPv4 or IPv6 address. Returns `undefined` unless there are 4 or 16 bytes. */
export function decodeAddress(bytes: Uint8Array): string | undefined {
  if (bytes.length === IPV4_BYTES) return bytes.join('.')
  if (bytes.length !== IPV6_BYTES) return undefined
  const groups = Array.from({ length: 8 }, (_, index) =>
    ((bytes[2 * index]! << 8) | bytes[2 * index + 1]!).toString(16),
  )
  return new URL(`http://[${groups.join(':')}]/`).hostname.slice(1, -1)
}

/** Whether an encoded request belongs to an API that brokers forward to the controller. */
export function isForwardable(request: Uint8Array): boolean {
  return request.length >= 2 && apisByKey.get(new Reader(request).int16())?.forwardable === true
}

/**
 * Chooses the API version in which to forward a request: the client's version, or the nearest one that the controller
 * supports. A broker offers clients every version it knows, but its controller may be an older or newer Apache Kafka.
 * If the request uses a field that the chosen version lacks, encoding fails.
 */
export function forwardedVersion(
  asked: number,
  served: { readonly min: number; readonly max: number } | undefined,
): number {
  return served === undefined ? asked : Math.min(Math.max(asked, served.min), served.max)
}
