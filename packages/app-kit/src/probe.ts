import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { METRICS_SETTING } from './settings/given-settings.ts'
import { parseListenSetting, reachableAddressOf } from './settings/listen-address.ts'
import { InputError } from './user-errors.ts'

const TIMEOUT_MS = 10_000

/** Requests a health route of the local server. Resolves to the body if the status is 200, and rejects otherwise. */
export async function probe(metricsListen: string | undefined, check: 'live' | 'ready'): Promise<string> {
  if (metricsListen === undefined) {
    throw new InputError(`health needs ${METRICS_SETTING} or OTTLA_METRICS_LISTEN, set to the server's metrics address`)
  }
  const url = `http://${reachableAddressOf(parseListenSetting(METRICS_SETTING, metricsListen))}/health/${check}`
  const { status, body } = await request(url).catch((cause: Error) => {
    const reason = cause.name === 'AbortError' ? `no response within ${TIMEOUT_MS} ms` : cause.message
    throw new InputError(`${url}: ${reason}`, { cause })
  })
  if (status !== 200) throw new InputError(`${url}: status ${status} ${body}`)
  return body
}

async function request(url: string): Promise<{ status: number | undefined; body: string }> {
  const sent = get(url, { agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) })
  const [response] = (await once(sent, 'response')) as [IncomingMessage]
  return { status: response.statusCode, body: await text(response) }
}
