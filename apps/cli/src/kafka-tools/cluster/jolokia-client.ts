import { InputError, UsageError } from '../../errors/report.ts'

export type Attributes = Readonly<Record<string, unknown>>

export interface JolokiaAccess {
  /** A JMX service URL, of which only the host and port are used, or the HTTP URL of a Jolokia agent. */
  readonly url: string
  readonly isTls: boolean
  /** The credentials for the Jolokia endpoint, as `user=password`. */
  readonly login: string | undefined
}

interface Answer {
  readonly status: number
  readonly error?: string
  readonly value: Attributes
}

const TIMEOUT_MS = 30_000
const RMI_URL = /^service:jmx:rmi:\/\/[^/]*\/jndi\/rmi:\/\/([^/]*):(\d+)\//

/** Reads JMX objects over HTTP, from Ottla's `metrics.listen` or from the Jolokia agent of a JVM. */
export class JolokiaClient {
  readonly address: string
  readonly #headers: Record<string, string> = { 'content-type': 'application/json' }

  constructor({ url, isTls, login }: JolokiaAccess) {
    const [, host, port] = RMI_URL.exec(url) ?? []
    const address = port === undefined ? url : `${isTls ? 'https' : 'http'}://${host || 'localhost'}:${port}/jolokia`
    if (!/^https?:\/\/[^@]+$/.test(address) || !URL.canParse(address)) {
      throw new UsageError(
        '--jmx-url: expected service:jmx:rmi:///jndi/rmi://HOST:PORT/jmxrmi or http://HOST:PORT/jolokia',
      )
    }
    this.address = address
    if (login !== undefined)
      this.#headers.authorization = `Basic ${Buffer.from(login.replace('=', ':')).toString('base64')}`
  }

  /**
   * Returns the attributes of each MBean that matches these names and patterns. Rejects with a `TypeError` if the
   * server is unreachable.
   */
  async read(names: readonly string[]): Promise<Map<string, Attributes>> {
    const response = await fetch(this.address, {
      method: 'POST',
      headers: this.#headers,
      body: JSON.stringify(names.map((mbean) => ({ type: 'read', mbean, config: { ignoreErrors: true } }))),
      redirect: 'error',
      signal: AbortSignal.timeout(TIMEOUT_MS),
    })
    const text = await response.text()
    if (!response.ok || !text.trimStart().startsWith('[')) {
      throw new InputError(`${this.address} did not return a Jolokia response (HTTP status ${response.status})`)
    }
    return new Map(
      (JSON.parse(text) as Answer[]).flatMap(({ status, error, value }, index): [string, Attributes][] => {
        const name = names[index]!
        if (status === 404) return []
        if (status !== 200) throw new InputError(`${name}: ${error}`)
        if (!isPattern(name)) return [[name, value]]
        return Object.entries(value).map(([found, attributes]) => [inKafkasOrder(found), attributes as Attributes])
      }),
    )
  }
}

export function isPattern(name: string): boolean {
  return /[*?]/.test(name.replace(/\\./g, ''))
}

/**
 * Moves `type` and `name` to the front of an MBean name, as Kafka prints it. Jolokia sorts the keys, but scripts match
 * column names as text.
 */
function inKafkasOrder(name: string): string {
  const colon = name.indexOf(':') + 1
  const properties = name.slice(colon).match(/(?:"(?:[^"\\]|\\.)*"|[^,"])+/g) ?? []
  const rank = (property: string) => (property.startsWith('type=') ? 0 : property.startsWith('name=') ? 1 : 2)
  return name.slice(0, colon) + properties.toSorted((left, right) => rank(left) - rank(right)).join()
}
