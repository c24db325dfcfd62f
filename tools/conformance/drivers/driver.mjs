/**
 * Shared code of the Node drivers. A driver reads one JSON request per line from stdin and writes one JSON response per
 * line to stdout, as described in ../README.md. Bytes are base64-encoded.
 */
import { createInterface } from 'node:readline'

/** An error from the broker or the client. `code` is Kafka's error code, if there is one. */
export class Refused extends Error {
  constructor(code, message) {
    super(message)
    this.code = code
  }
}

export const encode = (bytes) => (bytes === null || bytes === undefined ? null : Buffer.from(bytes).toString('base64'))

export const decode = (text) => (text === null ? null : Buffer.from(text, 'base64'))

export function decodeRecord({ partition, key, value, headers, timestamp }) {
  return {
    partition,
    key: decode(key),
    value: decode(value),
    headers: headers.map(([name, bytes]) => [name, decode(bytes)]),
    timestamp,
  }
}

/** Returns true for `commit` and false for `abort`. */
export function commits(end) {
  if (end !== 'commit' && end !== 'abort') throw new Error(`a transaction ends by commit or abort, not by ${end}`)
  return end === 'commit'
}

/**
 * Serves requests until standard input closes.
 *
 * @param {{ version: string, cannot: Record<string, string> }} hello
 * @param {Record<string, (args: any) => unknown>} verbs
 * @param {(error: any) => unknown} refuse converts a client error to a Refused if it has a Kafka error code
 */
export async function serve(hello, verbs, refuse) {
  // Keep running after a background client error. The affected request reports it.
  process.on('unhandledRejection', (error) => console.error('unhandled rejection', error))
  process.on('uncaughtException', (error) => console.error('uncaught exception', error))
  print(hello)
  for await (const line of createInterface({ input: process.stdin })) {
    const { verb, arguments: args } = JSON.parse(line)
    try {
      print({ ok: (await verbs[verb](args)) ?? null })
    } catch (thrown) {
      const error = thrown instanceof Refused ? thrown : refuse(thrown)
      if (!(error instanceof Refused)) console.error(error)
      print({ error: { code: error instanceof Refused ? error.code : null, message: `${error?.message ?? error}` } })
    }
  }
  process.exit(0)
}

function print(answer) {
  process.stdout.write(`${JSON.stringify(answer)}\n`)
}
