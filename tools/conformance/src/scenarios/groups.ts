import assert from 'node:assert/strict'
import {
  type ForeignClient,
  type IncomingRecord,
  type JoinOptions,
  NotHere,
  type OutgoingRecord,
} from '../foreign-client.ts'
import { GroupOnStage } from '../group-on-stage.ts'
import { describe, sameRecord, someRecords } from '../records.ts'
import { assertRejected } from '../rejected.ts'
import type { Scenario } from '../scenario.ts'
import { isAble, type Stage } from '../stage.ts'

const partitions = 4
const perPartition = 50

async function topicWith(
  stage: Stage,
  client: ForeignClient,
): Promise<{ topic: string; sent: OutgoingRecord[]; group: GroupOnStage }> {
  const topic = await stage.createTopic(partitions)
  const sent = await produceMore(stage, client, topic, 1)
  return { topic, sent, group: new GroupOnStage(stage, topic, partitions) }
}

/** Produces another set of records to every partition and returns them. */
async function produceMore(
  stage: Stage,
  client: ForeignClient,
  topic: string,
  seed: number,
): Promise<OutgoingRecord[]> {
  // Use plain records that every client can write and read. Other scenarios cover headers.
  const lists = Array.from({ length: partitions }, (_, partition) =>
    someRecords(stage.client, perPartition, { partition, seed: seed * 100 + partition }),
  )
  for (const records of lists) await client.produce(topic, records)
  return lists.flat()
}

/** Asserts that each record was read once, in order within its partition. */
function assertReadOnce(found: readonly IncomingRecord[], sent: readonly OutgoingRecord[]): void {
  for (let partition = 0; partition < partitions; partition++) {
    const wanted = sent.filter((record) => record.partition === partition)
    const got = found.filter((record) => record.partition === partition)
    assert.equal(got.length, wanted.length, `partition ${partition}: ${got.length} records of ${wanted.length}`)
    for (const [index, record] of wanted.entries()) {
      if (sameRecord(got[index]!, record)) continue
      assert.fail(`partition ${partition}: ${describe(got[index]!)} should be ${describe(record)}`)
    }
  }
}

function placeOf({ partition, offset }: IncomingRecord): string {
  return `${partition} ${offset}`
}

const allRead = Object.fromEntries(Array.from({ length: partitions }, (_, partition) => [partition, perPartition]))

export const groupAlone: Scenario = {
  name: 'group of one',
  promise: 'a member consumes all records, and the next member resumes from the committed offsets',
  needs: ['group'],
  async run(stage) {
    const { topic, sent, group } = await topicWith(stage, stage.client)
    await group.join('first')
    await group.settle()
    await group.readUntil(sent.length)
    assertReadOnce(group.read, sent)
    await group.commit()
    await group.leaveAll()
    await group.assertCommitted(allRead)
    const more = await produceMore(stage, stage.client, topic, 2)
    await group.join('second')
    await group.readUntil(sent.length + more.length)
    assertReadOnce(group.read, [...sent, ...more])
    await group.leaveAll()
  },
}

export const groupShared: Scenario = {
  name: 'group shared',
  promise: 'two members share the partitions; when one leaves, the other takes over without duplicates',
  needs: ['group', 'commit'],
  async run(stage) {
    const { topic, sent, group } = await topicWith(stage, stage.client)
    await group.join('one')
    await group.settle()
    await group.readUntil(sent.length)
    await group.commit()
    await group.join('two')
    await group.settle()
    assert.equal(group.owned('one').length, partitions / 2)
    const more = await produceMore(stage, stage.client, topic, 2)
    await group.readUntil(sent.length + more.length)
    await group.commit()
    await group.leave('one')
    await group.settle()
    assert.equal(group.owned('two').length, partitions)
    const last = await produceMore(stage, stage.client, topic, 3)
    await group.readUntil(sent.length + more.length + last.length)
    assertReadOnce(group.read, [...sent, ...more, ...last])
    await group.leaveAll()
  },
}

export const groupMixed: Scenario = {
  name: 'group of two makes',
  promise: 'members of two client libraries share the partitions, with each as the leader in turn',
  needs: ['group', 'commit', 'mixed group'],
  async run(stage) {
    const witness = stage.witness()
    if (witness === undefined)
      throw new NotHere('no client of another make is installed: confluent-kafka or kafka-python')
    const { topic, sent, group } = await topicWith(stage, stage.client)
    const assignor = 'roundrobin'
    await group.join('theirs', { assignor }, witness)
    await group.settle()
    await group.readUntil(sent.length)
    await group.commit()
    await group.join('ours', { assignor })
    await group.settle()
    assert.equal(group.owned('ours').length, partitions / 2)
    const more = await produceMore(stage, stage.client, topic, 2)
    await group.readUntil(sent.length + more.length)
    await group.commit()
    await group.leave('theirs')
    await group.settle()
    await group.join('theirs again', { assignor }, witness)
    await group.settle()
    assert.equal(group.owned('theirs again').length, partitions / 2)
    const last = await produceMore(stage, stage.client, topic, 3)
    await group.readUntil(sent.length + more.length + last.length)
    assertReadOnce(group.read, [...sent, ...more, ...last])
    await group.leaveAll()
  },
}

/** The number of membership changes in the rebalance scenario. */
const rebalances = 10

export const groupRebalanced: Scenario = {
  name: 'group of all makes, ten rebalances',
  promise:
    'members of several libraries join and leave under load: no record is skipped, and a stable group consumes each once',
  needs: ['group', 'commit', 'mixed group'],
  async run(stage) {
    const { client, company } = stage
    const others = [company.administrator, ...company.witnesses].filter(
      (other) => other.name !== client.name && isAble(other, ['group', 'commit', 'mixed group']),
    )
    const makes = [client, ...others]
    if (makes.length === 1) throw new NotHere('no client of another make is installed')
    const { topic, sent, group } = await topicWith(stage, client)
    const all = [...sent]
    const settledOnly: OutgoingRecord[] = []
    const members: string[] = []
    for (let round = 1; round <= rebalances; round++) {
      // Add two members for each one removed, so that every client library leads at some point.
      if (round % 3 !== 0) {
        const make = makes[members.length % makes.length]!
        members.push(`${make.name} ${round}`)
        await group.join(members.at(-1)!, { assignor: 'roundrobin' }, make)
      } else await group.leave(members.shift()!)
      all.push(...(await produceMore(stage, client, topic, 2 * round)))
      await group.settle()
      await group.readUntil(all.length)
      await group.commit()
      const more = await produceMore(stage, client, topic, 2 * round + 1)
      all.push(...more)
      settledOnly.push(...more)
      await group.readUntil(all.length)
      await group.commit()
    }
    // Records produced during a rebalance may be consumed by both the old and the new owner of a partition.
    const places = new Set(group.read.map(placeOf))
    assertReadOnce(
      group.read.filter((record) => places.delete(placeOf(record))),
      all,
    )
    const settledPlaces = new Set(settledOnly.map(({ partition, key }) => `${partition} ${key}`))
    assertReadOnce(
      group.read.filter(({ partition, key }) => settledPlaces.has(`${partition} ${key}`)),
      settledOnly,
    )
    await group.leaveAll()
  },
}

export const groupStatic: Scenario = {
  name: 'static member',
  promise:
    'a restarted static member keeps its partitions without a rebalance; a duplicate instance ID fences the old member',
  needs: ['group', 'commit', 'static member'],
  async run(stage) {
    const { group } = await topicWith(stage, stage.client)
    await group.join('one', { instanceId: 'instance-one' })
    await group.join('two', { instanceId: 'instance-two' })
    await group.settle()
    const owned = { one: group.owned('one'), two: group.owned('two') }
    const moves = group.moves('two')
    await group.leave('one')
    await group.join('one', { instanceId: 'instance-one' })
    await group.settle()
    assert.deepEqual({ one: group.owned('one'), two: group.owned('two') }, owned)
    assert.equal(group.moves('two'), moves, 'the other member was disturbed')
    await group.join('twin', { instanceId: 'instance-two' })
    const fenced = async () => {
      for (;;) await group.poll()
    }
    await assertRejected('FENCED_INSTANCE_ID', fenced())
  },
}

export const groupCooperative: Scenario = {
  name: 'cooperative group',
  promise: 'with the cooperative assignor, existing members give up only the partitions that move to a new member',
  needs: ['group', 'commit', 'cooperative'],
  async run(stage) {
    const { topic, sent, group } = await topicWith(stage, stage.client)
    const assignor = 'cooperative-sticky'
    await group.join('one', { assignor })
    await group.settle()
    await group.readUntil(sent.length)
    await group.commit()
    const before = group.owned('one')
    await group.join('two', { assignor })
    await group.settle()
    assert.equal(group.owned('one').length, partitions / 2)
    assert.ok(
      group.owned('one').every((place) => before.includes(place)),
      'the first member was given what it had not had',
    )
    assert.equal(group.moves('one'), 1, 'the first member lost more than the share of the second')
    const more = await produceMore(stage, stage.client, topic, 2)
    await group.readUntil(sent.length + more.length)
    assertReadOnce(group.read, [...sent, ...more])
    await group.leaveAll()
  },
}

export const groupLatest: Scenario = {
  name: 'group without offsets',
  promise: 'a group without committed offsets starts at the end with auto.offset.reset=latest',
  needs: ['group', 'commit'],
  async run(stage) {
    const { topic, group } = await topicWith(stage, stage.client)
    await group.join('one', { reset: 'latest' })
    await group.settle()
    // Keep producing, because the consumer skips records written before it looked up the end offset.
    let more: OutgoingRecord[] = []
    for (let seed = 2; group.read.length === 0; seed++) {
      more = await produceMore(stage, stage.client, topic, seed)
      for (let polls = 0; polls < 10; polls++) await group.poll()
      assert.ok(seed < 20, 'nothing was read')
    }
    assert.ok(more.length > 0)
    assert.ok(
      group.read.every(({ offset }) => offset >= perPartition),
      'records were read that had been there before the group',
    )
    await group.commit()
    await group.leaveAll()
  },
}

export const groupKilled: Scenario = {
  name: 'group, broker killed',
  promise: 'after a kill -9 of the broker, the group resumes from its committed offsets',
  needs: ['group', 'commit'],
  async run(stage) {
    const broker = await stage.useOwnBroker()
    await consumeThroughCrash(stage, async () => {
      await broker.kill()
      await broker.start()
    })
  },
}

/**
 * Has two members consume and commit, kills their coordinator with `crash`, and checks that they resume from the
 * committed offsets.
 */
export async function consumeThroughCrash(
  stage: Stage,
  crash: (group: string) => Promise<void>,
  options: Partial<JoinOptions> = {},
): Promise<void> {
  const topic = await stage.createTopic(partitions)
  const group = new GroupOnStage(stage, topic, partitions)
  await group.join('one', options)
  await group.join('two', options)
  await group.settle()
  const sent = await produceMore(stage, stage.client, topic, 1)
  await group.readUntil(sent.length)
  await group.commit()
  await crash(group.name)
  await group.assertCommitted(allRead)
  const before = group.read.length
  const more = await produceMore(stage, stage.company.administrator, topic, 2)
  await group.readUntil(sent.length + more.length)
  await group.settle()
  // A member that rejoined may consume uncommitted records again, but never committed ones.
  const after = group.read.slice(before)
  const again = after.filter(({ offset }) => offset < perPartition)
  assert.deepEqual(again, [], 'what had been committed was read again')
  const places = new Set(after.map(({ partition, offset }) => `${partition}-${offset}`))
  assertReadOnce(
    after.filter(({ partition, offset }) => places.delete(`${partition}-${offset}`)),
    more,
  )
  await group.commit()
  await group.leaveAll()
}

export const consumerProtocol: Scenario = {
  name: 'consumer group',
  promise: 'consumer protocol members share the broker-assigned partitions, and take over when one leaves',
  needs: ['group', 'commit', 'consumer protocol'],
  async run(stage) {
    const { topic, sent, group } = await topicWith(stage, stage.client)
    const protocol = 'consumer'
    await group.join('one', { protocol })
    await group.settle()
    await group.readUntil(sent.length)
    await group.commit()
    await group.join('two', { protocol })
    await group.settle()
    assert.equal(group.owned('one').length, partitions / 2)
    const more = await produceMore(stage, stage.client, topic, 2)
    await group.readUntil(sent.length + more.length)
    await group.commit()
    await group.leave('one')
    await group.settle()
    const last = await produceMore(stage, stage.client, topic, 3)
    await group.readUntil(sent.length + more.length + last.length)
    assertReadOnce(group.read, [...sent, ...more, ...last])
    await group.commit()
    await group.leaveAll()
    await group.assertCommitted(Object.fromEntries(Object.keys(allRead).map((key) => [key, perPartition * 3])))
  },
}
