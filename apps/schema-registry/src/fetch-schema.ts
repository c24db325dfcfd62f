import { fetchText } from './fetch-text.ts'

/**
 * Fetches JSON Schemas from the hosts that the operator has named, `example.com` or `example.com:8443`, and from nowhere else: the
 * address comes from a client that may register schemas, and the registry may reach more than that client does.
 */
export function fetchSchemaFrom(hosts: readonly string[]): (address: string) => Promise<string | undefined> {
  const trusted = new Set(hosts.map((host) => host.toLowerCase()))
  return async (address) => {
    const { host } = new URL(address)
    if (!trusted.has(host)) return undefined
    return await fetchText(address)
  }
}
