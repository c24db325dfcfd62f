import type { MetadataImage } from '@ottla/metadata'
import { SeededRandom } from '@ottla/platform/simulated'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type PlaceableBroker, placeableBrokers, placeReplicas } from './placement.ts'

const brokers = (count: number, racks = 1, fenced: readonly number[] = []): PlaceableBroker[] =>
  Array.from({ length: count }, (_, index) => ({
    id: index + 1,
    rack: racks === 1 ? null : `rack-${index % racks}`,
    isFenced: fenced.includes(index + 1),
  }))

const place = (all: PlaceableBroker[], partitionCount: number, replicationFactor: number, seed = 1) =>
  placeReplicas({ brokers: all, partitionCount, replicationFactor, random: new SeededRandom(seed) })

it('places replicas on a broker that has stopped, but not on one that is stopping', () => {
  const broker = (id: number, isFenced: boolean, inControlledShutdown: boolean) =>
    [id, { id, isFenced, inControlledShutdown, directoryIds: [], cordonedDirectoryIds: [] }] as const
  const image = { brokers: new Map([broker(1, false, false), broker(2, false, true), broker(3, true, true)]) }
  expect(placeableBrokers(image as unknown as MetadataImage).map(({ id }) => id)).toEqual([1, 3])
})

describe('placeReplicas', () => {
  it('places all replicas on the only broker', () => {
    expect(place(brokers(1), 3, 1)).toEqual([[1], [1], [1]])
  })

  it('never puts two replicas of a partition on one broker, and spreads leaders evenly', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 9 }),
        fc.integer({ min: 1, max: 40 }),
        fc.nat(),
        fc.nat(3),
        (count, partitions, seed, racks) => {
          const replicationFactor = 1 + (seed % count)
          const placed = place(brokers(count, 1 + racks), partitions, replicationFactor, seed)
          const leads = new Map<number, number>()
          for (const replicas of placed) {
            expect(new Set(replicas).size).toBe(replicationFactor)
            leads.set(replicas[0]!, (leads.get(replicas[0]!) ?? 0) + 1)
          }
          const counts = Array.from({ length: count }, (_, index) => leads.get(index + 1) ?? 0)
          expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1)
        },
      ),
      { seed: 7, numRuns: 200 },
    )
  })

  it('puts the replicas of a partition into different racks', () => {
    for (const replicas of place(brokers(6, 3), 12, 3)) {
      expect(new Set(replicas.map((id) => (id - 1) % 3)).size).toBe(3)
    }
  })

  it('puts replicas on different machines if racks do not separate them', () => {
    const onMachines = brokers(6).map((broker) => ({ ...broker, endpoints: [{ host: `machine-${broker.id % 2}` }] }))
    for (const replicas of place(onMachines, 12, 2)) expect(new Set(replicas.map((id) => id % 2)).size).toBe(2)
    // Two racks with two machines each: a third replica shares a rack but not a machine.
    const inRacks = brokers(8, 2).map((broker) => ({ ...broker, endpoints: [{ host: `machine-${broker.id % 4}` }] }))
    for (const replicas of place(inRacks, 16, 3)) {
      expect(new Set(replicas.map((id) => id % 2)).size).toBe(2)
      expect(new Set(replicas.map((id) => id % 4)).size).toBe(3)
    }
  })

  it.each([
    ['machines', 1, 2400],
    ['machines', 2400, 1],
    ['racks', 1, 2400],
    ['racks', 400, 6],
  ])('spreads replicas within %s of unequal size, for %i topics of %i partitions', (kind, topics, partitions) => {
    const groups = [8, 8, 32].map((length, group) =>
      Array.from({ length }, (_, index) => ({
        id: 1000 * index + group,
        rack: kind === 'racks' ? `rack-${group}` : null,
        endpoints: kind === 'machines' ? [{ host: `host-${group}` }] : [],
        isFenced: false,
      })),
    )
    const placed = Array.from({ length: topics }, (_, seed) => place(groups.flat(), partitions, 3, seed)).flat(2)
    for (const group of groups) {
      const counts = group.map(({ id }) => placed.filter((one) => one === id).length)
      expect(counts.reduce((sum, count) => sum + count)).toBe(2400)
      for (const count of counts) expect(count).toBeLessThan((1.5 * 2400) / group.length)
    }
  })

  it('rotates the followers of each leader', () => {
    const followers = place(brokers(4), 12, 2).map(([leader, follower]) => `${leader}-${follower}`)
    expect(new Set(followers).size).toBe(12)
  })

  it('uses a fenced broker only if necessary, and never as the leader', () => {
    for (const replicas of place(brokers(3, 1, [2]), 6, 2)) expect(replicas).not.toContain(2)
    for (const replicas of place(brokers(3, 1, [2]), 6, 3)) expect(replicas.indexOf(2)).toBe(2)
  })

  it.each([
    ['no broker', brokers(0), 1],
    ['none but fenced ones', brokers(2, 1, [1, 2]), 1],
    ['fewer brokers than replicas', brokers(2), 3],
  ])('rejects a placement with %s', (_what, all, replicationFactor) => {
    expect(() => place(all, 1, replicationFactor)).toThrow(
      expect.objectContaining({ errorName: 'INVALID_REPLICATION_FACTOR' }),
    )
  })
})
