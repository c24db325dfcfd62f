import { demand, Violation } from '../../checkers/violation.ts'
import { ClusterClient } from './cluster-client.ts'
import type { ClusterStage } from './cluster-stage.ts'
import { clientOn } from './cluster-work.ts'

export const TRANSACTIONS_TOPIC = 'payments'

const WRITE_COUNT = 6
const TRANSACTION_COUNT = 4

/** Whether the health check runs transactions, for which it needs `TRANSACTIONS_TOPIC`. */
export function checksTransactions({ plan }: ClusterStage): boolean {
  return plan.healthCheck !== undefined && plan.work === 'exactly once'
}

/**
 * Checks a cluster before the first fault: every write must succeed at its first attempt, no transaction may fail, and
 * no leader or ISR may change.
 */
export async function checkHealthyCluster(stage: ClusterStage): Promise<void> {
  const client = new ClusterClient(stage, 'healthy client')
  const describe = async () =>
    JSON.stringify(
      (await client.partitions()).map(({ leaderId, leaderEpoch, isrNodes }) => ({ leaderId, leaderEpoch, isrNodes })),
    )
  const before = await describe()
  for (let count = 0; count < WRITE_COUNT; count += 1) {
    const isWritten = await client.write(count % stage.plan.partitionCount)
    demand(isWritten, () => `a write to a healthy cluster failed: ${client.lastFailure}`)
  }
  if (checksTransactions(stage)) await checkHealthyTransactions(stage)
  const after = await describe()
  demand(before === after, () => `the partitions of a healthy cluster changed from ${before} to ${after}`)
}

/**
 * Commits transactions back to back, so that each may start before the markers of the previous one are written. None
 * may fail.
 */
export async function checkHealthyTransactions(stage: ClusterStage): Promise<void> {
  const { world, plan } = stage
  const random = world.random.fork('healthy transactions')
  const client = clientOn(stage, 'payer')
  const producer = client.producer({ transactionalId: 'payer', retryBackoffMs: 50 })
  const hasOffsets = random.chance(0.3)
  for (let number = 0; number < TRANSACTION_COUNT; number += 1) {
    try {
      await producer.transaction(async (transaction) => {
        const partitions = Array.from({ length: plan.partitionCount }, (_, partition) => partition)
        const send = () =>
          Promise.all(
            partitions.map((partition) => transaction.send(TRANSACTIONS_TOPIC, { partition, value: `${number}` })),
          )
        const sendOffsets = () =>
          transaction.sendOffsets([{ topic: TRANSACTIONS_TOPIC, partition: 0, offset: number }], 'payers')
        // Vary which step comes first, because only the first step of a transaction can race with the previous
        // transaction's markers.
        for (const step of hasOffsets ? random.shuffled([send, sendOffsets]) : [send]) await step()
      })
    } catch (error) {
      throw new Violation(`transaction ${number} failed on a healthy cluster: ${error}`, { cause: error })
    }
    if (random.chance(0.5)) await world.sleep(random.integer(150))
  }
  await client.close()
}
