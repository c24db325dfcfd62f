import { KafkaStreams } from '@ottla/streams'
import { buildTopology } from './topology.ts'

const { OTTLA_BOOTSTRAP_SERVER = '127.0.0.1:9092', RATES_URL, PORT = '8080', VERSION = 'v1' } = process.env

async function rateOf(currency: string, signal: AbortSignal): Promise<number> {
  const response = await fetch(`${RATES_URL}/${encodeURIComponent(currency)}`, { signal })
  if (!response.ok) throw Object.assign(new Error(`the rates responded with ${response.status}`), { response })
  return Number(await response.text())
}

await new KafkaStreams(buildTopology(VERSION, rateOf), {
  applicationId: `pay-${VERSION}`,
  bootstrapServers: OTTLA_BOOTSTRAP_SERVER,
  defaults: 'safe-v2',
  stateDir: `data/${PORT}`,
  closeWindowsWhenQuietFor: '30s',
}).run({ onFailure: { deadLetterTopic: `dead-${VERSION}` }, http: { port: Number(PORT), stores: ['totals'] } })
