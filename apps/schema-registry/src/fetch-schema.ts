import { fetchText } from './fetch-text.ts'

/**
 * Returns a function that fetches JSON Schemas only from the given hosts, such as `example.com` or `example.com:8443`.
 * The URL comes from a client that registers a schema, and the registry may be able to reach hosts that the client
 * cannot.
 */
export function fetchSchemaFrom(hosts: readonly string[]): (address: string) => Promise<string | undefined> {
  const trusted = new Set(hosts.map((host) => host.toLowerCase()))
  return async (address) => {
    const { host } = new URL(address)
    if (!trusted.has(host)) return undefined
    return await fetchText(address)
  }
}
