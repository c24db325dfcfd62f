import { expect, test } from 'vitest'
import { toAppSettings } from '../app/settings.ts'
import type { AssignmentSettings } from './assignment-input.ts'
import { assignGroup } from './group-assignment.ts'
import { RUNNING } from './subscription-info.ts'

interface Member {
  owns?: string
  sums?: Record<string, number>
  rack?: string
  tags?: Record<string, string>
}
type Members = Record<string, Member>

/**
 * Tasks in upper case have a changelog of 100 records, and a task's letter is its subtopology. The replicas of a task are in
 * the rack that is named like its partition. A member's letter is its instance. Returns `ACTIVE (STANDBY) @REBALANCE` of each member.
 */
function assign(ids: string, members: Members, settings: Partial<AssignmentSettings> = {}): string[] {
  const inputOf = (id: string) => ({ topic: id[0]!, partition: Number(id[1]) })
  const tasks = ids.split(' ').map((id) => ({
    id,
    subtopology: id.charCodeAt(0),
    partitions: [inputOf(id)],
    endOffsetSum: id < 'a' ? 100 : undefined,
    racks: [[id[1]!]],
  }))
  const threads = Object.entries(members).map(([memberId, { owns, sums = {}, rack = null, tags = {} }]) => {
    const owned = owns?.split(' ') ?? []
    const offsetSums = new Map([...owned.map((id) => [id, RUNNING] as const), ...Object.entries(sums)])
    const info = {
      version: 11,
      latestVersion: 11,
      processId: memberId[0]!,
      endpoint: '',
      offsetSums,
      uniqueField: 0,
      errorCode: 0,
      clientTags: new Map(Object.entries(tags)),
    }
    return { memberId, rack, ownedPartitions: owned.map(inputOf), info: memberId === 'unreadable' ? undefined : info }
  })
  const all = { ...toAppSettings({ applicationId: 'app', acceptableRecoveryLag: 10 }), ...settings }
  const { shares } = assignGroup(tasks, threads, all)
  expect(assignGroup(tasks, threads.toReversed(), all).shares).toEqual(shares)
  return Object.keys(members).map((id) => {
    const { active, standby, rebalanceAfterMs } = shares.get(id)!
    return [
      ...active.map(({ id }) => id).sort(),
      ...standby.map(({ id }) => `(${id})`).sort(),
      ...(rebalanceAfterMs ? [`@${rebalanceAfterMs}`] : []),
    ].join(' ')
  })
}

const standby = { numStandbyReplicas: 1 }
const traffic = { rackAwareAssignmentStrategy: 'min_traffic' } as const
const crossed = { a: { rack: '1', sums: { x0: 0 } }, b: { rack: '0', sums: { x1: 0 } } }
const busy = { owns: 'A0 A1' }

// biome-ignore format: one case on each line
test.each<[string, string, Members, string[], Partial<AssignmentSettings>?]>([
  ['keeps a balanced assignment', 'A0 A1 A2', { a: { owns: 'A2' }, b: busy }, ['A2', 'A0 A1']],
  ['keeps tasks on their threads', 'A0 A1', { a1: { owns: 'A1' }, a2: { owns: 'A0' } }, ['A1', 'A0']],
  ['prefers the newest state', 'A0', { a: {}, b: { sums: { A0: 91 } }, c: { sums: { A0: 99 } } }, ['', '', 'A0']],
  ['ignores state beyond the changelog', 'A0', { a: { sums: { A0: 101 } }, b: { sums: { A0: 60 } } }, ['', 'A0']],
  ['uses the newest state of all threads', 'A0', { a1: { sums: { A0: 50 } }, a2: {}, b1: { sums: { A0: 100 } }, b2: { sums: { A0: 1 } } }, ['', '', 'A0', '']],
  ['warms up a copy that lags too much', 'A0 A1', { a: busy, b: { sums: { A1: 89 } } }, ['A0 A1 @600000', '(A1)']],
  ['revokes a task whose copy has caught up', 'A0 A1', { a: busy, b: { sums: { A1: 90 } } }, ['A0', '(A1) @1000']],
  ['revokes at once with the sticky assignor', 'A0 A1', { a: busy, b: { sums: { A1: 1 } } }, ['A0', '(A1) @1000'], { taskAssignor: 'sticky' }],
  ['has no standby for a moving stateless task', 'x0 x1', { a: { owns: 'x0 x1' }, b: { sums: { x1: 0 } } }, ['x0', '@1000']],
  ['withholds a task that two members claim', 'x0', { a: { owns: 'x0' }, b: { owns: 'x0' } }, ['@1000', '']],
  ['leaves out a member of an unknown version', 'x0 x1', { unreadable: {}, z: {} }, ['', 'x0 x1']],
  ['has at most one copy on an instance', 'A0 x0', { a: { owns: 'A0' }, b: {} }, ['A0', 'x0 (A0)'], { numStandbyReplicas: 3 }],
  ['keeps a standby with its state', 'A0', { a: { owns: 'A0' }, b: {}, c: { sums: { A0: 50 } } }, ['A0', '', '(A0)'], standby],
  ['uses a standby as the warm-up', 'A0 A1', { a: busy, b: {} }, ['A0 A1 @600000', '(A0) (A1)'], standby],
  ['puts a standby in another process', 'A0', { a: { owns: 'A0', tags: { 'ottla.process': 'p' } }, b: { tags: { 'ottla.process': 'p' } }, c: {} }, ['A0', '', '(A0)'], standby],
  ['keeps a standby until its successor is warm', 'A0', { a: { owns: 'A0', tags: { z: '1' } }, b: { sums: { A0: 100 }, tags: { z: '1' } }, c: { tags: { z: '2' } } }, ['A0 @600000', '(A0)', '(A0)'], { ...standby, rackAwareAssignmentTags: ['z'] }],
  ['does not keep a standby that lags', 'A0', { a: { owns: 'A0', tags: { z: '1' } }, b: { sums: { A0: 50 }, tags: { z: '1' } }, c: { tags: { z: '2' } } }, ['A0', '', '(A0)'], { ...standby, rackAwareAssignmentTags: ['z'] }],
  ['ignores racks by default', 'x0 x1', crossed, ['x0', 'x1']],
  ['moves tasks to the racks of their replicas', 'x0 x1', crossed, ['x1', 'x0'], traffic],
  ['weighs moves against traffic', 'x0 x1', crossed, ['x0', 'x1'], { ...traffic, rackAwareAssignmentNonOverlapCost: 20 }],
  ['ignores racks unless all instances have one', 'x0 x1', { ...crossed, b: {} }, ['x0', 'x1'], traffic],
  ['lets min_traffic keep a subtopology together', 'x0 x1 y0 y1', { a: { owns: 'x0 x1' }, b: { owns: 'y0 y1' } }, ['x0 x1', 'y0 y1'], traffic],
])('%s', (_, tasks, members, expected, settings = {}) => {
  expect(assign(tasks, members, settings)).toEqual(expected)
})

// biome-ignore format: one case on each line
test.each<[string, string, Members, string[], Partial<AssignmentSettings>?]>([
  ['spreads each subtopology over all threads', 'A0 A1 A2 B0 B1 B2 x0 x1 x2', { a: {}, b1: {}, b2: {} }, ['A B x', 'A B x', 'A B x']],
  ['spreads standbys evenly', 'A0 A1 A2', { a: {}, b: {}, c: {} }, ['A (A)', 'A (A)', 'A (A)'], standby],
  ['gives an only task to the larger instance', 'x0', { a: {}, b1: {}, b2: {} }, ['', 'x', '']],
  ['limits the warm-up replicas', 'A0 A1 A2 A3 A4 A5', { a: { owns: 'A0 A1 A2 A3 A4 A5' }, b: {} }, ['A A A A A A @', '(A) (A)']],
])('%s', (_, tasks, members, expected, settings = {}) => {
  expect(assign(tasks, members, settings).map((share) => share.replace(/\d/g, ''))).toEqual(expected)
})
