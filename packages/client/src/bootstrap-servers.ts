/**
 * Matches a listener name before an address, as in `PLAINTEXT://host:9092`, which Java's clients ignore. It does not
 * match `http://` or `https://`, so a web address is still rejected.
 */
const LISTENER_NAME = /^(?!https?:)[\w.-]+:\/\//i

/**
 * Parses `host:port` entries from an array or a comma-separated string. IPv6 addresses go in brackets. Throws a
 * `RangeError` that names an invalid entry.
 */
export function parseBootstrapServers(servers: string | readonly string[]): { host: string; port: number }[] {
  // JavaScript callers may omit the option, or use another client's name for it.
  if (servers === undefined || servers === null) {
    throw new RangeError("bootstrapServers is missing: connect({ bootstrapServers: '127.0.0.1:9092' })")
  }
  const entries = (typeof servers === 'string' ? servers.split(',') : servers).map((entry) => entry.trim())
  const parsed = entries.filter((entry) => entry !== '').map(parseServer)
  if (parsed.length === 0) throw new RangeError('bootstrap servers: at least one host:port is needed')
  return parsed
}

function parseServer(entry: string): { host: string; port: number } {
  const match = /^(?:\[([^\]]+)\]|([^:[\]]+)):(\d{1,5})$/.exec(entry.replace(LISTENER_NAME, ''))
  const host = match?.[1] ?? match?.[2]
  const port = Number(match?.[3])
  if (host === undefined || port < 1 || port > 65_535) {
    const hint = /^https?:\/\//i.test(entry) ? '; brokers do not speak HTTP, so this may be another server' : ''
    throw new RangeError(`bootstrap servers: '${entry}' is not host:port with a port from 1 to 65535${hint}`)
  }
  return { host, port }
}
