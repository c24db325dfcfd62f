import { describe, expect, it } from 'vitest'
import { type Place, type PlacedPartition, runSteps } from './assignment.ts'
import { balance, TooFewBrokersError } from './balance.ts'
import { planNextMoves } from './next-moves.ts'

const places = (...racks: (string | null)[]): Place[] =>
  racks.map((rack, index) => ({ id: index + 1, rack, host: `h${index}` }))
const topic = (name: string, ...lists: number[][]): PlacedPartition[] =>
  lists.map((replicas, partition) => ({ topic: name, partition, replicas }))

/** Counts the replicas and leaderships of each broker. */
function shares(partitions: readonly PlacedPartition[], brokers: readonly Place[]) {
  const count = (ids: readonly number[]) => brokers.map(({ id }) => ids.filter((other) => other === id).length)
  return {
    replicas: count(partitions.flatMap(({ replicas }) => replicas)),
    leaders: count(partitions.map(({ replicas }) => replicas[0]!)),
  }
}

/** Counts the replicas that must be copied. */
const copies = (before: readonly PlacedPartition[], after: readonly PlacedPartition[]) =>
  after.flatMap(({ replicas }, index) => replicas.filter((id) => !before[index]!.replicas.includes(id))).length

describe('balance', () => {
  it('leaves a balanced cluster unchanged', () => {
    const before = topic('a', [1, 2], [2, 3], [3, 1])
    expect(balance(before, places(null, null, null))).toEqual(before)
  })

  it('gives a new broker its share of each topic, and moves nothing else', () => {
    const lists = Array.from({ length: 12 }, (_, index) => [(index % 3) + 1, ((index + 1) % 3) + 1])
    const before = [...topic('a', ...lists), ...topic('b', ...lists)]
    const brokers = places(null, null, null, null)
    const after = balance(before, brokers)
    expect(shares(after, brokers)).toEqual({ replicas: [12, 12, 12, 12], leaders: [6, 6, 6, 6] })
    expect(copies(before, after)).toBe(12)
    expect(after.filter(({ topic, replicas }) => topic === 'a' && replicas.includes(4))).toHaveLength(6)
  })

  it('drains brokers that are not among the targets', () => {
    const before = topic('a', [1, 2], [2, 3], [3, 1], [1, 3])
    const brokers = places(null, null)
    const after = balance(before, brokers)
    expect(shares(after, brokers)).toEqual({ replicas: [4, 4], leaders: [2, 2] })
    expect(copies(before, after)).toBe(3)
    expect(() => balance(topic('b', [1, 2, 3]), brokers)).toThrow(
      new TooFewBrokersError('b-0 has 3 replicas, and there are only 2 brokers for them'),
    )
  })

  it('prefers rack and host diversity over equal replica counts', () => {
    const racks = places('x', 'y', 'y', 'y')
    const after = balance(topic('a', [2, 3], [3, 4], [4, 2]), racks)
    expect(shares(after, racks).replicas).toEqual([3, 1, 1, 1])
    const machines = [1, 2, 3, 4].map((id) => ({ id, rack: null, host: id < 3 ? 'one' : 'two' }))
    for (const { replicas } of balance(topic('a', [1, 2], [3, 4], [1, 2]), machines)) {
      expect(replicas.filter((id) => id < 3)).toHaveLength(1)
    }
  })

  it('balances leaders by reordering replicas when that is enough', () => {
    const before = topic('a', [1, 2, 3], [1, 2, 3], [1, 2, 3])
    const brokers = places(null, null, null)
    const after = balance(before, brokers)
    expect(shares(after, brokers).leaders).toEqual([1, 1, 1])
    expect(copies(before, after)).toBe(0)
  })

  it('moves leadership through a third broker when no direct move exists', () => {
    // Broker 1 leads three partitions, none with a replica on broker 3, but broker 2 can pass one on to broker 3.
    const before = topic('a', [1, 2], [1, 2], [1, 2], [2, 3])
    const brokers = places('x', 'y', 'x')
    const { leaders } = shares(balance(before, brokers), brokers)
    expect(Math.max(...leaders) - Math.min(...leaders)).toBeLessThanOrEqual(1)
  })

  it('balances thousands of partitions across racks and brokers', () => {
    const brokers = Array.from({ length: 30 }, (_, index) => ({
      id: index + 1,
      rack: `r${index % 3}`,
      host: `h${index}`,
    }))
    const lists = Array.from({ length: 100 }, (_, index) => [0, 1, 2].map((more) => ((index + more) % 24) + 1))
    const before = Array.from({ length: 30 }, (_, index) => topic(`t${index}`, ...lists)).flat()
    const after = balance(before, brokers)
    const { replicas, leaders } = shares(after, brokers)
    expect([Math.min(...replicas), Math.max(...replicas)]).toEqual([300, 300])
    expect(Math.max(...leaders) - Math.min(...leaders)).toBeLessThanOrEqual(1)
    for (const { replicas } of after) expect(new Set(replicas.map((id) => id % 3)).size).toBe(3)
  })
})

describe('planNextMoves', () => {
  /** Applies plans until there is none, and returns the goal of each plan and the bytes on each broker. */
  function converge(lists: number[][], sizes: number[], disks: number[]) {
    const targets = places(...disks.map(() => null)).map((place, index) => ({ ...place, totalBytes: disks[index] }))
    const partitions = topic('a', ...lists).map((one, index) => {
      return { ...one, replicas: [...one.replicas], leaving: [], averageBytes: sizes[index] ?? 0 }
    })
    const all = ['racks', 'replicas', 'disks', 'leaders'] as const
    const tolerances = { countTolerance: 0.25, diskTolerance: 0.2, diskToleranceBytes: 5 }
    const goals: string[] = []
    while (goals.length < 10) {
      const { goal } = runSteps(planNextMoves({ partitions, targets, others: [], goals: all, ...tolerances }))
      if (goal === undefined) break
      goals.push(goal)
    }
    const bytes = targets.map(({ id }) =>
      partitions.filter(({ replicas }) => replicas.includes(id)).reduce((sum, one) => sum + one.averageBytes, 0),
    )
    return { goals, bytes, replicas: shares(partitions, targets).replicas }
  }
  const on = (...counts: number[]) => counts.flatMap((count, index) => Array.from({ length: count }, () => [index + 1]))

  it('tolerates a small difference in counts, and removes a larger one completely', () => {
    expect(converge(on(11, 9), [], [100, 100])).toMatchObject({ goals: [], replicas: [11, 9] })
    expect(converge(on(12, 8), [], [100, 100])).toMatchObject({ goals: ['replicas'], replicas: [10, 10] })
  })

  it('evens out disk use without changing the counts, in proportion to the disks', () => {
    const sizes = [50, 50, 50, 50, 1, 1, 1, 1]
    expect(converge(on(4, 4), sizes, [1000, 1000])).toEqual({ goals: ['disks'], bytes: [102, 102], replicas: [4, 4] })
    expect(converge(on(4, 4), sizes, [3000, 1000])).toEqual({ goals: ['disks'], bytes: [151, 53], replicas: [4, 4] })
  })

  it('does not pass one huge partition back and forth', () => {
    expect(converge(on(2, 2), [500, 1, 1, 1], [1000, 1000]).goals).toEqual([])
  })
})
