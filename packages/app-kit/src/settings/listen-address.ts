import type { Endpoint, NetworkErrorKind } from '@ottla/platform'
import { UsageError } from '../user-errors.ts'

/** Parses `host:port`, where an empty host means all addresses. Returns `undefined` if the string is invalid. */
export function parseListenAddress(text: string): { host: string; port: number } | undefined {
  const [, inBrackets, plain, digits] = /^(?:\[([^\]]+)\]|([^:[\]]*)):(\d{1,5})$/.exec(text) ?? []
  const port = Number(digits)
  return digits === undefined || port > 65_535 ? undefined : { host: inBrackets ?? plain ?? '', port }
}

/** Like `parseListenAddress`, but throws an error that names the setting or flag. */
export function parseListenSetting(name: string, text: string): Endpoint {
  const address = parseListenAddress(text.trim())
  if (address !== undefined) return address
  throw new UsageError(`${name}=${text}: expected HOST:PORT, or :PORT for all addresses`)
}

/** Formats `host:port` for a message, with `*` for all addresses. */
export function addressOf(host: string, port: number): string {
  return `${host === '' ? '*' : bracketIpv6(host)}:${port}`
}

/** Puts an IPv6 address into brackets, so that a port can follow it. Other hosts are returned unchanged. */
export function bracketIpv6(host: string): string {
  return /^[^[]*:/.test(host) ? `[${host}]` : host
}

/** Returns the address at which a client on this machine can reach a listener. */
export function reachableAddressOf({ host, port }: Endpoint): string {
  const isWildcard = host === '' || host === '0.0.0.0' || host === '::'
  return addressOf(isWildcard ? '127.0.0.1' : host, port)
}

const listenFailures: Partial<Record<NetworkErrorKind, string>> = {
  'address-in-use': 'another program listens there',
  'address-not-available': 'this machine has no such address',
  unresolved: 'there is no host of that name',
  denied: 'this user may not listen there',
}

/** Describes why listening on an address failed. */
export function listenFailureOf({ kind }: { readonly kind: NetworkErrorKind }): string {
  return listenFailures[kind] ?? kind
}
