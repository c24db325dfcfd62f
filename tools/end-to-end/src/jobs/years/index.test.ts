// @module-tag end-to-end
import { findPostgres } from '@ottla/connect-databases/testing'
import { hasTableReaders } from '@ottla/rig'
import { hasMinio } from '@ottla/tiered-storage/testing'
import { beforeAll, describe, it } from 'vitest'
import { type Cell, cellsOf, type EventName, type JobName } from '../job.ts'
import { prepareProject } from '../projects.ts'
import { runCell } from '../run-cell.ts'
import { jobs } from './index.ts'
import { startReplica } from './replica.ts'

const canRun = findPostgres() !== undefined && hasMinio && hasTableReaders()

/** These events are short, and none of them limits the time that a write may take. */
const EVENT_OF_JOB: Record<JobName, EventName> = {
  service: 'wrong-password',
  processor: 'wrong-password',
  queue: 'wrong-password',
  replica: 'rolling-deploy',
  'live-view': 'new-secret',
  archive: 'bad-record',
  cluster: 'lost-disk',
  integration: 'set-up',
}

const replicaCell = cellsOf(startReplica)
const falseStatusCell = cellsOf(async (site) => ({
  ...(await startReplica(site)),
  status: async () => ({ isClean: true, text: '' }),
}))

const plantedFaults: { name: string; cell: Cell; finding: RegExp }[] = [
  {
    name: 'false-status',
    cell: falseStatusCell(async ({ site, observer }) => {
      await site.disturb('target').stop()
      await observer.expectStatus(/database/)
    }),
    finding: /^the job waits, but its status is clean$/,
  },
  {
    name: 'lost-row',
    cell: replicaCell(async ({ job, observer }) => {
      await job.target.query(`
        CREATE FUNCTION lose() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
        CREATE TRIGGER lose BEFORE INSERT ON customers FOR EACH ROW WHEN (NEW.id = 99) EXECUTE FUNCTION lose()`)
      await job.source.query("INSERT INTO customers VALUES (99, 'Lost', 'DE')")
      await observer.expectHealthy(10_000)
    }),
    finding: /^the dashboard has a wrong result: \d+ missing \(customers 99/,
  },
  {
    name: 'emptied-table',
    cell: replicaCell(({ job }) => job.target.query('DELETE FROM items')),
    finding: /^the dashboard missed \d{3} rows that it had seen/,
  },
  {
    name: 'blocked-source',
    cell: replicaCell(({ job }) => job.source.query('LOCK orders IN SHARE MODE; SELECT pg_sleep(8)')),
    finding: /^the source application failed: .*lock timeout/,
  },
]

describe.skipIf(!canRun).concurrent('the example jobs', { timeout: 900_000 }, () => {
  const projects = new Map<JobName, string>()

  beforeAll(async () => {
    for (const job of jobs) projects.set(job.name, await prepareProject(job))
  })

  it.for(jobs)('keeps the job $name right through one event', async ({ name, year }, { expect }) => {
    expect(await runCell(name, year[EVENT_OF_JOB[name]] as Cell, projects.get(name)!)).toBeUndefined()
  })

  for (const { name, cell, finding } of plantedFaults) {
    it(`finds the planted fault ${name}`, async ({ expect }) => {
      expect((await runCell(name, cell, projects.get('replica')!))?.message).toMatch(finding)
    })
  }
})
