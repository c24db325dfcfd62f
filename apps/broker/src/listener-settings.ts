import { splitList } from '@ottla/platform'

/** Lenient readers of the listener settings, for choosing defaults. The broker's own parser reports malformed values afterwards. */

export const PROTOCOL_MAP = 'listener.security.protocol.map'
const DEFAULT_MAP = 'PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL'

export interface NamedListener {
  /** The listener name, in upper case. */
  readonly name: string
  readonly port: number
  readonly protocol: string
}

export function protocolMapOf(settings: ReadonlyMap<string, string>): Map<string, string> {
  const pairs = splitList((settings.get(PROTOCOL_MAP) ?? DEFAULT_MAP).toUpperCase()).map((pair) => pair.split(':'))
  return new Map(pairs.map(([name = '', protocol = '']) => [name.trim(), protocol.trim()]))
}

export function listenersOf(settings: ReadonlyMap<string, string>): NamedListener[] {
  const protocols = protocolMapOf(settings)
  return splitList(settings.get('listeners')).map((text) => {
    const name = text.split(':')[0]!.toUpperCase()
    return { name, port: Number(/:(\d{1,5})$/.exec(text)?.[1] ?? 0), protocol: protocols.get(name) ?? 'PLAINTEXT' }
  })
}
