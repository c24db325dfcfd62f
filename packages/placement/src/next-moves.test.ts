import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { runSteps } from './assignment.ts'
import { planNextMoves } from './next-moves.ts'

const GB = 2 ** 30
const MAX_SHARE = 0.85

interface Broker {
  readonly id: number
  readonly rack: string | null
  readonly totalBytes: number
  /** A cordoned broker keeps its replicas, and a drained one gives them up. Neither is a target. */
  readonly state: 'open' | 'cordoned' | 'drained'
}

interface Partition {
  readonly partition: number
  readonly sizeBytes: number
  readonly isPinned: boolean
  replicas: number[]
}

/** Plans and completes moves until there are none, and checks every plan. Returns the bytes on each broker. */
function settle(brokers: readonly Broker[], partitions: readonly Partition[]): number[] {
  const usedBytes = (id: number) =>
    partitions.reduce((sum, { replicas, sizeBytes }) => sum + (replicas.includes(id) ? sizeBytes : 0), 0)
  const sharedRacks = (replicas: readonly number[]) =>
    replicas.flatMap((one) => replicas.filter((other) => one < other && brokers[one]!.rack === brokers[other]!.rack))
      .length

  for (let planCount = 0; planCount < 200; planCount++) {
    const places = brokers.map((one) => ({
      ...one,
      host: `host-${one.id}`,
      roomBytes: MAX_SHARE * one.totalBytes - usedBytes(one.id),
    }))
    const { moves } = runSteps(
      planNextMoves({
        partitions: partitions.map((one) => ({
          ...one,
          topic: `topic-${one.partition % 3}`,
          replicas: [...one.replicas],
          averageBytes: one.sizeBytes,
          leaving: one.replicas.filter((id) => brokers[id]!.state === 'drained'),
        })),
        targets: places.filter(({ state }) => state === 'open'),
        others: places.filter(({ state }) => state !== 'open'),
        goals: ['racks', 'replicas', 'disks', 'leaders'],
        countTolerance: 0.1,
        diskTolerance: 0.2,
        diskToleranceBytes: 10 * GB,
      }),
    )
    if (moves.length === 0) return brokers.map(({ id }) => usedBytes(id))

    // All moves of a plan may run at once, and a broker keeps a replica until its copy is complete.
    for (const { id, state, roomBytes } of places) {
      const incoming = moves.filter(
        ({ partition, replicas }) => replicas.includes(id) && !partitions[partition]!.replicas.includes(id),
      )
      if (incoming.length === 0) continue
      expect(state).toBe('open')
      expect(
        incoming.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
        `bytes to broker ${id}`,
      ).toBeLessThanOrEqual(roomBytes)
    }
    for (const { partition, replicas, leaving, isPinned } of moves) {
      const before = partitions[partition]!
      expect(new Set(replicas).size).toBe(before.replicas.length)
      expect(sharedRacks(replicas)).toBeLessThanOrEqual(sharedRacks(before.replicas))
      if (isPinned) expect(leaving).not.toEqual([])
      before.replicas = replicas
    }
  }
  throw new Error('the moves do not end')
}

describe('a sequence of plans', () => {
  it('relieves a broker that is too full without sending it anything', () => {
    const brokers = [0, 1].map((id) => ({ id, rack: null, totalBytes: 1000 * GB, state: 'open' as const }))
    const partitions = Array.from({ length: 20 }, (_, partition) => ({
      partition,
      isPinned: false,
      ...(partition < 10 ? { replicas: [0], sizeBytes: 97 * GB } : { replicas: [1], sizeBytes: 50 * GB }),
    }))
    expect(Math.max(...settle(brokers, partitions)) / GB).toBeLessThanOrEqual(850)
  })

  it('ends, and never overfills a disk, crowds a rack, or fills a cordoned broker', async () => {
    const broker = fc.record({
      rack: fc.constantFrom('a', 'b', 'c'),
      totalBytes: fc.constantFrom(300 * GB, 500 * GB, 1000 * GB),
      state: fc.constantFrom(...(['open', 'open', 'open', 'open', 'cordoned', 'drained'] as const)),
    })
    const clusters = fc.array(broker, { minLength: 3, maxLength: 7 }).chain((some) => {
      const partition = fc.record({
        replicas: fc.shuffledSubarray([...some.keys()], { minLength: 1, maxLength: 3 }),
        sizeBytes: fc.nat(120).map((gigabytes) => gigabytes * GB),
        isPinned: fc.nat(9).map((value) => value === 5),
      })
      return fc.tuple(fc.constant(some), fc.array(partition, { minLength: 10, maxLength: 40 }))
    })
    const property = fc.property(clusters, ([brokers, partitions]) => {
      settle(
        brokers.map((one, id) => ({ ...one, id })),
        partitions.map((one, partition) => ({ ...one, partition })),
      )
    })
    await fc.assert(property, { seed: 1, numRuns: 200 })
  })
})
