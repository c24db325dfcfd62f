// @ts-nocheck
import { SeededRandom } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { toAppSettings } from '../app/settings.ts'
import { assignGroup } from './group-assignment.ts'
import { RUNNING } from './subscription-info.ts'

const REBALANCES_MAX = 40

/** Adds and removes threads at random, and returns whether the rebalances end after each change. */
function settles(seed) {
  const random = new SeededRandom(seed)
  const tasks = [0, 1, 2, 3].slice(random.integer(3)).flatMap((subtopology) => {
    const endOffsetSum = random.pick([undefined, 0, 100, 100])
    return [0, 1, 2, 3].slice(random.integer(3)).map((partition) => {
      const partitions = [{ topic: `t${subtopology}`, partition }]
      return { id: `${subtopology}_${partition}`, subtopology, partitions, endOffsetSum, racks: [] }
    })
  })
  const settings = toAppSettings({
    applicationId: 'app',
    numStandbyReplicas: random.integer(3),
    acceptableRecoveryLag: random.pick([10, 10_000]),
    taskAssignor: random.pick(['sticky', 'high_availability']),
  })
  // State on disk outlives its task, and all threads of the instance report it.
  const isOnDisk = random.chance(0.3)
  const disks = { a: new Map(), b: new Map(), c: new Map(), d: new Map() }
  const join = (memberId, { active = [], standby = [] } = {}) => {
    const disk = isOnDisk ? disks[memberId[0]] : new Map()
    for (const { id, endOffsetSum } of [...active, ...standby])
      if (endOffsetSum !== undefined) disk.set(id, endOffsetSum)
    const offsetSums = new Map([...disk, ...active.filter(({ id }) => disk.has(id)).map(({ id }) => [id, RUNNING])])
    const info = { processId: memberId[0], endpoint: '', offsetSums, clientTags: new Map() }
    return { memberId, rack: null, ownedPartitions: active.flatMap(({ partitions }) => partitions), info }
  }
  let members = []
  for (let change = 0; change < 10; change++) {
    if (members.length > 1 && random.chance(0.15)) members.splice(random.integer(members.length), 1)
    else members.push(join(random.pick(['a', 'a', 'b', 'b', 'c', 'd']) + change))
    for (let count = 0; ; count++) {
      const shares = [...assignGroup(tasks, members, settings).shares]
      members = shares.map(([memberId, share]) => join(memberId, share))
      if (shares.every(([, { rebalanceAfterMs }]) => rebalanceAfterMs === undefined)) break
      if (count === REBALANCES_MAX) return false
    }
  }
  return true
}

test('the rebalances after a change of the threads come to an end', { tags: 'slow' }, () => {
  expect(Array.from({ length: 200 }, (_, seed) => seed).filter((seed) => !settles(seed))).toEqual([])
})
