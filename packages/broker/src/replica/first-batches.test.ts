import { expect, it } from 'vitest'
import { ReplicaStage } from '../testing/replica-stage.ts'

const send = (stage: ReplicaStage, id: number, baseSequence: number) =>
  stage.write(id, `batch ${baseSequence}`, { producerId: 7, producerEpoch: 0, baseSequence })

it('rejects a second batch as the first record of a partition', () =>
  ReplicaStage.run({}, async (stage) => {
    await stage.create()
    expect(await send(stage, 1, 1)).toBe('NOT_LEADER_OR_FOLLOWER')
    expect([await send(stage, 1, 0), await send(stage, 1, 1)]).toEqual(['NONE', 'NONE'])
  }))

it('rejects a second batch if the first came before the broker was elected', () =>
  ReplicaStage.run({}, async (stage) => {
    await stage.create()
    await stage.write(1, 'of another producer')
    expect(await send(stage, 2, 0)).toBe('NOT_LEADER_OR_FOLLOWER')
    await stage.cluster.stop([1])
    await stage.until('2: 2')
    for (const sequence of [1, 0, 1]) await send(stage, 2, sequence)
    expect(await stage.read(2, 1)).toEqual(['batch 0', 'batch 1'])
  }))

it('accepts the retry of a producer that continues its sequence from a deleted topic', () =>
  ReplicaStage.run({}, async (stage) => {
    await stage.create()
    for (const sequence of [40, 41, 40, 41]) await send(stage, 1, sequence)
    expect(await stage.read(1)).toEqual(['batch 40', 'batch 41'])
  }))

it('keeps the order of such a producer if another one writes before its retry', () =>
  ReplicaStage.run({}, async (stage) => {
    await stage.create()
    await send(stage, 1, 40)
    await stage.write(1, 'of another producer')
    for (const sequence of [41, 40, 41]) await send(stage, 1, sequence)
    expect(await stage.read(1, 1)).toEqual(['batch 40', 'batch 41'])
  }))

it('stops waiting for a batch that its producer never retries', () =>
  ReplicaStage.run({}, async (stage) => {
    await stage.create()
    await send(stage, 1, 40)
    await stage.write(1, 'of another producer')
    await stage.world.sleep(61_000)
    expect(await send(stage, 1, 41)).toBe('NONE')
  }))

it('stops waiting for such a batch while the log stays empty, and keeps the order of later ones', () =>
  ReplicaStage.run({}, async (stage) => {
    await stage.create()
    await send(stage, 1, 40)
    await stage.world.sleep(40_000)
    expect(await send(stage, 1, 41)).toBe('NOT_LEADER_OR_FOLLOWER')
    await stage.world.sleep(21_000)
    for (const sequence of [42, 41, 42, 41, 42]) await send(stage, 1, sequence)
    expect(await stage.read(1)).toEqual(['batch 41', 'batch 42'])
  }))
