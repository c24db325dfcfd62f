import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { isTask, type Job, jobOf } from '../storage/job.ts'
import { CooperativeAssignor, type Member } from './assignor.ts'

const possible = ['a', 'b', 'c', 'd'].flatMap((name) => [-1, 0, 1, 2].map((task) => jobOf(name, task)))
const someJobs = fc.subarray(possible)

function round(assignor: CooperativeAssignor, members: readonly Member[], jobs: readonly Job[]): Member[] {
  const running = members.flatMap((member) => member.jobs)
  return assignor.assign(members, jobs, 0).shares.map(({ member, added, revoked }) => {
    expect(added.filter((job) => running.includes(job))).toEqual([])
    return { ...member, jobs: [...member.jobs.filter((job) => !revoked.includes(job)), ...added] }
  })
}

test('from any starting state, two rounds assign each job to one member, evenly, and never a job that is still running', async () => {
  const property = fc.property(fc.array(someJobs, { minLength: 1, maxLength: 5 }), someJobs, (reports, jobs) => {
    const assignor = new CooperativeAssignor(300_000)
    const first = reports.map((reported, index) => ({ memberId: `m${index}`, url: `u${index}`, jobs: reported }))
    const settled = round(assignor, round(assignor, first, jobs), jobs)
    expect(settled.flatMap((member) => member.jobs).sort()).toEqual([...jobs].sort())
    for (const ofTasks of [true, false]) {
      const counts = settled.map((member) => member.jobs.filter((job) => isTask(job) === ofTasks).length)
      expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1)
    }
    expect(round(assignor, settled, jobs)).toEqual(settled)
  })
  await fc.assert(property, { seed: 415, numRuns: 300 })
})

test('assigns a new connector without waiting for a lost worker', () => {
  const assignor = new CooperativeAssignor(1_000)
  const [one, other] = ['a', 'b'].map((name) => ({ memberId: name, url: name, jobs: [jobOf(name)] }))
  assignor.assign([one!, other!], [jobOf('a'), jobOf('b')], 0)
  expect(assignor.assign([one!], [jobOf('a'), jobOf('b'), jobOf('c')], 50)).toMatchObject({
    delayMs: 1_000,
    shares: [{ added: [jobOf('c')] }],
  })
})
