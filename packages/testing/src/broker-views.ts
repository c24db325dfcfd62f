import type { Connection } from '@ottla/client/connection'
import type { MetadataResponse } from '@ottla/protocol/messages'
import type { TestContext } from './test-context.ts'
import { until } from './waiting.ts'

/**
 * Waits until the metadata of every running broker passes a check. Changes reach the brokers one by one, and a test's
 * next request may go to any of them.
 */
export function untilAllBrokersSee(
  context: TestContext,
  what: string,
  topics: readonly string[],
  holds: (view: MetadataResponse) => boolean,
): Promise<void> {
  const request = { topics: topics.map((name) => ({ name })), allowAutoTopicCreation: false }
  return untilEachBroker(context, what, async (connection) =>
    holds(await connection.send((await import('./helper-client.ts')).metadataApi, request)),
  )
}

/** Waits until a check on a connection passes for every running broker. */
export function untilEachBroker(
  context: TestContext,
  what: string,
  holds: (connection: Connection) => Promise<boolean>,
): Promise<void> {
  return until(what, async () => {
    const client = await context.client()
    await client.retrying(async () => client.metadata.refresh(await client.anyConnection(), []))
    for (const { id } of context.brokers().filter(({ isRunning }) => isRunning)) {
      if (!client.metadata.brokers.has(id)) return false
      if (!(await client.retrying(async () => holds(await client.connectionTo(id))))) return false
    }
    return true
  })
}
