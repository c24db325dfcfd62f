import { randomUUID } from 'node:crypto'
import { type Isolation, NotHere, type OutgoingRecord, type Place } from '../foreign-client.ts'
import { GroupOnStage } from '../group-on-stage.ts'
import { assertSameRecords, someRecords } from '../records.ts'
import { assertRejected } from '../rejected.ts'
import type { Scenario } from '../scenario.ts'
import { type Stage, until } from '../stage.ts'

/** Asserts that every transaction-aware reader sees the expected records. */
async function assertShows(
  stage: Stage,
  place: Place,
  isolation: Isolation,
  expected: readonly OutgoingRecord[],
): Promise<void> {
  for (const reader of stage.readers(['read committed'])) {
    const found = await reader.fetch(place, 0, expected.length, undefined, isolation)
    assertSameRecords(found, expected, `${reader.name} reads ${place.topic}-${place.partition} ${isolation}`)
  }
}

export const transactions: Scenario = {
  name: 'transactions',
  promise: 'a read_committed consumer sees all records of committed transactions and none of aborted ones',
  needs: ['transactions'],
  async run(stage) {
    const { client } = stage
    const topic = await stage.createTopic()
    const place = { topic, partition: 0 }
    const transactionalId = `transactional-${randomUUID()}`
    const lists = Array.from({ length: 6 }, (_, index) => someRecords(client, 20, { seed: index + 1 }))
    for (const [index, records] of lists.entries()) {
      await client.transact('producer', { transactionalId, topic, records, end: index % 2 === 0 ? 'commit' : 'abort' })
    }
    const after = someRecords(client, 5, { seed: 99 })
    await client.produce(topic, after)
    const committed = [...lists.filter((_, index) => index % 2 === 0).flat(), ...after]
    await assertShows(stage, place, 'read_committed', committed)
    await assertShows(stage, place, 'read_uncommitted', [...lists.flat(), ...after])
  },
}

export const transactionsOfOthers: Scenario = {
  name: 'transactions of another make',
  promise: "a read_committed consumer sees another library's committed transactions and not its aborted ones",
  needs: ['fetch', 'read committed'],
  async run(stage) {
    const writer = stage.witness(['transactions'])
    if (writer === undefined) throw new NotHere('no client of another make that has transactions is installed')
    const topic = await stage.createTopic()
    const transactionalId = `transactional-${randomUUID()}`
    const lists = Array.from({ length: 5 }, (_, index) => someRecords(writer, 20, { seed: index + 1 }))
    for (const [index, records] of lists.entries()) {
      await writer.transact('producer', { transactionalId, topic, records, end: index % 2 === 0 ? 'commit' : 'abort' })
    }
    const committed = lists.filter((_, index) => index % 2 === 0).flat()
    const found = await stage.client.fetch({ topic, partition: 0 }, 0, committed.length, undefined, 'read_committed')
    assertSameRecords(found, committed, `${stage.client.name} reads what ${writer.name} has committed`)
  },
}

export const transactionsFenced: Scenario = {
  name: 'transactional twin',
  promise: 'a second producer with the same transactional ID fences the first',
  needs: ['transactions', 'transactional twin'],
  async run(stage) {
    const { client } = stage
    const topic = await stage.createTopic()
    const place = { topic, partition: 0 }
    const transactionalId = `transactional-${randomUUID()}`
    const [first, second, zombie] = [1, 2, 3].map((seed) => someRecords(client, 10, { seed }))
    await client.transact('first', { transactionalId, topic, records: first!, end: 'commit' })
    await client.transact('second', { transactionalId, topic, records: second!, end: 'commit' })
    const writesOn = client.transact('first', { transactionalId, topic, records: zombie!, end: 'commit' })
    await assertRejected(['INVALID_PRODUCER_EPOCH', 'PRODUCER_FENCED'], writesOn)
    const after = someRecords(client, 5, { seed: 99 })
    await client.produce(topic, after)
    await assertShows(stage, place, 'read_committed', [...first!, ...second!, ...after])
  },
}

export const transactionsWithOffsets: Scenario = {
  name: 'transactions with offsets',
  promise: 'group offsets sent in a transaction are committed only if the transaction commits',
  needs: ['transactions', 'group'],
  async run(stage) {
    const { client } = stage
    const [input, output] = [await stage.createTopic(), await stage.createTopic()]
    const sent = someRecords(client, 30)
    await client.produce(input, sent)
    const group = new GroupOnStage(stage, input, 1)
    await group.join('member')
    await group.readUntil(sent.length)
    const transactionalId = `transactional-${randomUUID()}`
    const transaction = { transactionalId, topic: output, offsetsOf: 'member' }
    const [aborted, committed] = [1, 2].map((seed) => someRecords(client, 10, { seed }))
    await client.transact('producer', { ...transaction, records: aborted!, end: 'abort' })
    await group.assertCommitted({})
    await client.transact('producer', { ...transaction, records: committed!, end: 'commit' })
    await group.assertCommitted({ 0: sent.length })
    await group.leaveAll()
    await assertShows(stage, { topic: output, partition: 0 }, 'read_committed', committed!)
  },
}

export const transactionsKilled: Scenario = {
  name: 'transactions, broker killed',
  promise: 'after a kill -9 of the broker, a transactional producer continues and its transactions stay atomic',
  needs: ['transactions'],
  async run(stage) {
    const broker = await stage.useOwnBroker()
    await transactThroughCrash(stage, async (_, untilMarked) => {
      // Kafka 4.3 and 4.4 drop a pending marker while the restarted broker is fenced (KAFKA-20734).
      if (broker.name.startsWith('kafka 4.')) await untilMarked()
      await broker.kill()
      await broker.start()
      await stage.open()
    })
  },
}

/**
 * Commits and aborts transactions before and after `crash` kills the coordinator, and checks that only committed
 * records are visible. `untilMarked` waits for the markers of the transactions before the crash.
 */
export async function transactThroughCrash(
  stage: Stage,
  crash: (transactionalId: string, untilMarked: () => Promise<void>) => Promise<void>,
): Promise<void> {
  const { client } = stage
  const topic = await stage.createTopic()
  const transactionalId = `transactional-${randomUUID()}`
  const lists = Array.from({ length: 4 }, (_, index) => someRecords(client, 10, { seed: index + 1 }))
  const place = { topic, partition: 0 }
  const afterMarkers = lists[0]!.length + lists[1]!.length + 2
  const untilMarked = () =>
    until('both markers are written', async () => (await stage.readers()[0]!.offsets(place)).latest === afterMarkers)
  for (const [index, records] of lists.entries()) {
    if (index === 2) await crash(transactionalId, untilMarked)
    await client.transact('producer', { transactionalId, topic, records, end: index % 2 === 0 ? 'commit' : 'abort' })
  }
  const committed = [...lists[0]!, ...lists[2]!]
  await assertShows(stage, place, 'read_committed', committed)
}
