import type { Client } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { asExtension, extensionIn, KafkaError } from '@ottla/protocol'
import { brokerFaultQuery, brokerFaultReport } from '@ottla/protocol/internal'
import { describeClusterApi } from '@ottla/protocol/messages'

const TIMEOUT_MS = 3_000
const VERSION_WITH_FENCED = 2

/**
 * Asks every broker, including the fenced ones, whether it is half broken. Returns a sentence for each that is. A broker
 * that does not respond is left out, because the other health checks report it.
 */
export async function findBrokerFaults(client: Client): Promise<Map<number, string>> {
  const brokers = await askInTime(client, async () => {
    const connection = await client.anyConnection()
    if (connection.versionFor(describeClusterApi) < VERSION_WITH_FENCED) return []
    return (await connection.send(describeClusterApi, { includeFencedBrokers: true })).brokers
  })
  const faults = await Promise.all(
    (brokers ?? []).map(async ({ brokerId, host, port }) => {
      const report = await askInTime(client, async () => {
        const connection = await client.cluster.connectionAt(host, port, 'control:probe')
        const request = { unknownTags: asExtension(brokerFaultQuery, {}) }
        return extensionIn(brokerFaultReport, await connection.send(describeClusterApi, request))
      })
      return report === undefined ? [] : [[brokerId, report.message] as const]
    }),
  )
  return new Map(faults.flat())
}

function askInTime<Result>({ clock }: Client, ask: () => Promise<Result>): Promise<Result | undefined> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(TIMEOUT_MS, () => resolve(undefined))
    void ask()
      .then(resolve, (error: unknown) =>
        error instanceof KafkaError || error instanceof ConnectionError ? resolve(undefined) : reject(error),
      )
      .finally(() => timer.cancel())
  })
}
