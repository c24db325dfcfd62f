import type { Client } from '@ottla/client'
import type { Clock } from '@ottla/platform'
import { within } from './waiting.ts'

const PROBE_TIMEOUT_MS = 8_000

/** Sends one request to any broker, without retries. Rejects with the reason why no broker responds. */
export async function probeBrokers(client: Client, clock: Clock): Promise<void> {
  const asking = client.anyConnection().then((connection) => client.metadata.refresh(connection, []))
  await within(clock, { timeoutMs: PROBE_TIMEOUT_MS, what: 'a request to the brokers' }, asking)
}
