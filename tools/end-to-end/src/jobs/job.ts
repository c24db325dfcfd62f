import type { Observer, Watched } from './observer.ts'
import type { Site } from './site/site.ts'

/** The events of a job's year. docs/internals/jobs.md says what is right in each. */
export const EVENTS = [
  'set-up',
  'restart',
  'broker-away',
  'registry-away',
  'source-away',
  'target-away',
  'store-away',
  'long-outage',
  'service-hangs',
  'service-throttles',
  'unknown-error',
  'kill',
  'rolling-deploy',
  'deploy-in-long-call',
  'wrong-password',
  'new-secret',
  'new-field',
  'new-field-default',
  'required-column',
  'wider-column',
  'replaced-column',
  'changed-filter',
  'new-aggregate',
  'new-join',
  'more-partitions',
  'quiet-input',
  'bad-record',
  'backfill',
  'full-disk',
  'one-way-partition',
  'lost-disk',
  'restore',
] as const

export type EventName = (typeof EVENTS)[number]
export type JobName =
  'service' | 'processor' | 'queue' | 'replica' | 'live-view' | 'archive' | 'cluster' | 'integration'

/** Sets a job up on an empty site, and puts it through one event. It rejects if the job breaks a promise. */
export type Cell = (site: Site) => Promise<void>

export interface Job {
  /** Also the name of its directory in examples/. */
  readonly name: JobName
  /** The files that count for its size, and the most that they should have. */
  readonly size: { readonly files: readonly string[]; readonly unit: 'lines' | 'commands'; readonly limit: number }
  /** A string is the reason why the event does not apply. */
  readonly year: Readonly<Record<EventName, Cell | string>>
}

export interface Scene<Running = Watched> {
  readonly site: Site
  readonly observer: Observer
  readonly job: Running
}

export type JobEvent<Running = Watched> = (scene: Scene<Running>) => Promise<unknown>

/** Returns a function that makes the cells of one job. The job must be healthy before and after each event. */
export function cellsOf<Running extends Watched, Options>(start: (site: Site, options?: Options) => Promise<Running>) {
  return (event: JobEvent<Running>, options?: Options): Cell =>
    async (site) => {
      const job = await start(site, options)
      const observer = site.observe(job)
      await observer.expectHealthy().catch((error: Error) => {
        throw new Error(`before the event, ${error.message}`, { cause: error })
      })
      await event({ site, observer, job })
      await observer.expectHealthy()
      site.checkExits()
    }
}

const CLUSTER_ONLY = 'Only the cluster job has nodes of its own.'

export const withoutClusterEvents = {
  'full-disk': CLUSTER_ONLY,
  'one-way-partition': CLUSTER_ONLY,
  'lost-disk': CLUSTER_ONLY,
  restore: CLUSTER_ONLY,
}

const NO_CALLS = "It runs no code of the user's that calls a service."

export const withoutCalls = {
  'service-hangs': NO_CALLS,
  'service-throttles': NO_CALLS,
  'unknown-error': NO_CALLS,
  'deploy-in-long-call': NO_CALLS,
}

const NO_QUERY = 'It has no query.'

export const withoutQuery = { 'changed-filter': NO_QUERY, 'new-aggregate': NO_QUERY, 'new-join': NO_QUERY }

export const withoutTimers = { 'quiet-input': 'It has no windows, reminders or delays.' }
