// @module-tag slow
import { RACK_AWARE_SELECTOR } from '@ottla/broker-config'
import { errorNameOf } from '@ottla/protocol'
import { fetchApi } from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import {
  ALL,
  block,
  countReady,
  dropLarge,
  fillDisk,
  healthOf,
  LARGE,
  linesWith,
  play,
} from '../testing/half-broken.ts'
import { OBSERVER, type ReplicaStage } from '../testing/replica-stage.ts'

const blockFrom = (stage: ReplicaStage, id: number) => {
  for (const other of [...ALL, OBSERVER]) if (other !== id) block(stage, other, [id])
}

describe('a follower outside the ISR', () => {
  const RACKS = { 'replica.selector.class': RACK_AWARE_SELECTOR }
  async function fetch(stage: ReplicaStage, fields: object) {
    const topics = [
      { topicId: stage.topicId, partitions: [{ partition: 1, fetchOffset: 0, partitionMaxBytes: 1_000 }] },
    ]
    const connection = await stage.cluster.connect(3)
    const { responses } = await connection.send(fetchApi, { topics, ...fields }, { timeoutMs: 90_000 })
    const { errorCode, preferredReadReplica } = responses[0]!.partitions[0]!
    return preferredReadReplica < 0 ? errorNameOf(errorCode) : `go to ${preferredReadReplica}`
  }

  it('turns waiting and new consumers away once it has stepped aside, but not a tool that compares replicas', () =>
    play(async (stage) => {
      const waiting = fetch(stage, { rackId: 'zone-3', maxWaitMs: 60_000, minBytes: 1 })
      fillDisk(stage, 3)
      const startMs = stage.world.nowMs
      expect(await stage.write(1, LARGE, { partition: 1 })).toBe('NONE')
      expect(await waiting).toBe('go to 1')
      expect(stage.world.nowMs - startMs).toBeLessThan(10_000)
      expect(await fetch(stage, {})).toBe('NOT_LEADER_OR_FOLLOWER')
      expect(await fetch(stage, { replicaState: { replicaId: -2 } })).toBe('NONE')
    }, RACKS))

  it('turns the consumers of its rack away if it only lags, until it is back', () =>
    play(async (stage) => {
      block(stage, 1, [3])
      await stage.write(1, 'second', { partition: 1 })
      await stage.until('1: 1,2', 1)
      expect([await fetch(stage, { rackId: 'zone-3' }), await fetch(stage, {})]).toEqual(['go to 1', 'NONE'])
      stage.world.network.heal()
      await stage.until('1: 1,2,3', 1)
      expect(await fetch(stage, { rackId: 'zone-3' })).toBe('NONE')
    }, RACKS))
})

describe('a broker whose requests to the others fail', () => {
  it('steps aside within 30 seconds, stays away, and returns once it reaches them', () =>
    play(async (stage) => {
      blockFrom(stage, 3)
      await stage.world.sleep(30_000)
      expect(await stage.state()).toBe('1: 1,2')
      await stage.world.sleep(60_000)
      expect(healthOf(stage, 3).reasons[0]).toMatch(/its requests to the other brokers fail/)
      expect(linesWith(stage, 'steps aside')).toHaveLength(1)
      stage.world.network.heal()
      await stage.until('1: 1,2,3')
    }))

  it('then sends a transactional producer to the new leader, without waiting for the coordinator', () =>
    play(async (stage) => {
      blockFrom(stage, 3)
      await stage.until('1: 1,2')
      await stage.world.sleep(1_000)
      const producer = { transactionalId: 't', producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true }
      expect(await stage.write(3, 'late', producer)).toBe('NOT_LEADER_OR_FOLLOWER')
    }))

  it('hands over under steady writes with acks=1, and loses none of them', () =>
    play(async (stage) => {
      blockFrom(stage, 3)
      for (const id of [1, 2])
        stage.world.network.setQuality({ latencyMs: [150, 150] }, { from: 'node-3', to: `node-${id}` })
      const acknowledged = ['first']
      for (let count = 0; count < 320; count += 1) {
        if ((await stage.write(3, `${count}`, { acks: 1 })) === 'NONE') acknowledged.push(`${count}`)
        await stage.world.sleep(100)
      }
      expect(await stage.state()).toBe('1: 1,2')
      expect((await stage.read(1)).slice(0, acknowledged.length)).toEqual(acknowledged)
    }))

  it('steps aside if only large responses to it are lost', () =>
    play(async (stage) => {
      dropLarge(stage, [1, 2, OBSERVER], [3])
      await stage.write(1, LARGE, { partition: 1 })
      await stage.world.sleep(10_000)
      expect(healthOf(stage, 3).reasons[0]).toMatch(/its requests to the other brokers fail/)
      expect(countReady(stage)).toBe(2)
    }))

  it('stays if it reaches one of them', () =>
    play(async (stage) => {
      block(stage, 1, [3])
      block(stage, 3, [1])
      await stage.world.sleep(60_000)
      expect(linesWith(stage, ' aside')).toEqual([])
    }))

  it('is not fenced together with another broker that decides at the same time', () =>
    play(async (stage) => {
      // Neither learns of the other's decision before its own.
      for (const id of [1, 3]) {
        stage.world.network.setQuality({ latencyMs: [900, 900] }, { from: `node-${id}`, to: `node-${OBSERVER}` })
        block(stage, id)
      }
      const isrSizes = new Set<number>()
      for (let step = 0; step < 300; step += 1) {
        isrSizes.add((await stage.state()).split(',').length)
        await stage.world.sleep(200)
      }
      expect(linesWith(stage, 'another broker has left first')).toHaveLength(1)
      expect([...isrSizes]).toEqual([3, 2])
    }))
})

describe('a leader whose records do not get through', () => {
  it.each(['1', '2'])('hands over within 30 seconds with %s fetchers, and stays away until they do', (count) =>
    play(
      async (stage) => {
        // The idle partitions keep a second fetcher busy with small responses.
        const { topicId } = stage
        await stage.create(
          {},
          [
            [3, 1, 2],
            [3, 1, 2],
          ],
          'idle',
        )
        stage.topicId = topicId
        dropLarge(stage, [3], ALL)
        await stage.write(3, LARGE)
        await stage.world.sleep(8_000)
        expect(await stage.state()).toBe('1: 1,2')
        expect(await stage.write(1, LARGE)).toBe('NONE')
        await stage.world.sleep(60_000)
        expect(healthOf(stage, 3).reasons[0]).toMatch(/its records do not reach them/)
        expect(linesWith(stage, 'steps aside')).toHaveLength(1)
        stage.world.network.heal()
        await stage.until('1: 1,2,3')
      },
      { 'num.replica.fetchers': count },
    ),
  )

  it('is not cleared by a follower of idle partitions', () =>
    play(
      async (stage) => {
        const { topicId } = stage
        await stage.create({}, [[3, 4]], 'idle')
        stage.topicId = topicId
        dropLarge(stage, [3], [1, 2, 4])
        await stage.write(3, LARGE)
        await stage.world.sleep(8_000)
        expect(await stage.state()).toBe('1: 1,2')
      },
      {},
      [...ALL, 4],
    ))

  it('is named, and keeps its followers in the ISR, if it cannot hand over', () =>
    play(async (stage) => {
      const { topicId } = stage
      await stage.create({}, [[3]], 'lone')
      const loneId = stage.topicId
      stage.topicId = topicId
      dropLarge(stage, [3], ALL)
      await stage.write(3, LARGE)
      await stage.world.sleep(90_000)
      expect(await stage.state()).toBe('3: 1,2,3')
      expect(stage.cluster.node(3).node.metric('kafka_server_cannot_step_aside', { fault: 'records-blocked' })).toBe(1)
      expect(await stage.write(3, 'second')).toBe('NOT_ENOUGH_REPLICAS')
      stage.topicId = loneId
      expect(await stage.write(3, 'alone', { acks: 1 })).toBe('NONE')
    }))

  it('stays if all links are so slow that one response takes 18 seconds', () =>
    play(async (stage) => {
      for (const from of ALL)
        for (const to of ALL)
          stage.world.network.setQuality({ bytesPerMs: 50 }, { from: `node-${from}`, to: `node-${to}` })
      const value = 'x'.repeat(900_000)
      for (let count = 0; count < 5; count += 1)
        await Promise.all([stage.write(3, value), stage.write(1, value, { partition: 1 })])
      await stage.world.sleep(30_000)
      expect(linesWith(stage, ' aside')).toEqual([])
    }))
})
