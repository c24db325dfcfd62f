const PART_MAX = 255

/**
 * Normalizes an IP address to the form that sockets report: `::FFFF:10.0.0.1` and `10.1` both become `10.0.0.1`. As in
 * Java, the last part of a short IPv4 address fills all remaining bytes. Returns `undefined` for a host name or any
 * other string.
 */
export function ipAddress(text: string): string | undefined {
  const bare = /^\[(.*)\]$/.exec(text)?.[1] ?? text
  return bare.includes(':') ? ipv6Address(bare) : ipv4Address(text)
}

function ipv4Address(text: string): string | undefined {
  const parts = text.split('.')
  if (parts.length > 4 || !parts.every((part) => /^\d{1,10}$/.test(part))) return undefined
  const numbers = parts.map(Number)
  const last = numbers.pop() ?? 0
  const missing = 4 - numbers.length
  if (last >= 256 ** missing || numbers.some((number) => number > PART_MAX)) return undefined
  const rest = Array.from({ length: missing }, (_, index) => Math.floor(last / 256 ** (missing - 1 - index)) % 256)
  return [...numbers, ...rest].join('.')
}

function ipv6Address(text: string): string | undefined {
  // The zone ID after `%` names the network interface of a link-local address.
  const [address = '', ...zone] = text.split('%')
  const url = `http://[${address}]/`
  if (zone.length > 1 || !URL.canParse(url)) return undefined
  const plain = new URL(url).hostname.slice(1, -1)
  const mapped = /^::ffff:([0-9a-f]{1,4}):([0-9a-f]{1,4})$/.exec(plain)
  if (mapped === null) return [plain, ...zone].join('%')
  const [high, low] = [Number.parseInt(mapped[1]!, 16), Number.parseInt(mapped[2]!, 16)]
  return [high >> 8, high & PART_MAX, low >> 8, low & PART_MAX].join('.')
}
