/** The events that work in the same way for all jobs. */
import type { JobEvent, Scene } from './job.ts'
import type { Feed } from './site/feed.ts'
import type { Part } from './site/site.ts'

const OUTAGE_MS = 40_000
/** Longer than `max.poll.interval.ms`, `delivery.timeout.ms` and the usual limits of retries. */
export const LONG_OUTAGE_MS = 360_000
export const MONTH_MS = 30 * 86_400_000
/** A client may learn of new partitions only after `metadata.max.age.ms`, which is five minutes. */
const NEW_PARTITIONS_WITHIN_MS = 420_000

export const runQuietly: JobEvent = ({ observer }) => observer.watch(3000)

/** Stops everything, and starts each part well before those that it depends on, which were added to the site first. */
export const restartAll: JobEvent = async ({ site, observer }) => {
  observer.allowAnyStatus()
  site.forbidExits()
  const parts = site.partNames.reverse().map((name) => site.disturb(name))
  for (const part of parts) await part.stop()
  for (const part of parts) {
    await part.start()
    await observer.watch(15_000)
  }
}

const nameOrPort = (name: RegExp, { port }: Part) => new RegExp(`${name.source}|:${port}\\b`, 'i')

/** Takes a part away. The status must name it, by `cause` or by its port. */
export function takeAway(name: string, cause: RegExp, durationMs = OUTAGE_MS): JobEvent {
  return (scene) => {
    const part = scene.site.disturb(name)
    return interrupt(scene, nameOrPort(cause, part), [() => part.stop(), () => part.start()], durationMs)
  }
}

/** Breaks something that the job needs, and repairs it later. Meanwhile the status must name the cause, and no process may exit. */
export async function interrupt(
  { site, observer }: Scene,
  cause: RegExp,
  [begin, end]: readonly [() => unknown, () => unknown],
  durationMs = OUTAGE_MS,
): Promise<void> {
  site.forbidExits()
  observer.allowAnyStatus()
  await begin()
  await Promise.all([observer.expectStatus(cause), observer.watch(durationMs)])
  observer.allowAnyStatus()
  await end()
}

/** Takes the registry away. Running parts have cached their schemas, so `restarted` start again during the outage. */
export function takeRegistryAway(...restarted: string[]): JobEvent {
  return async ({ site, observer }) => {
    observer.allowAnyStatus()
    site.forbidExits()
    const registry = site.disturb('registry')
    await registry.stop()
    for (const part of restarted.map((name) => site.disturb(name))) {
      await part.stop()
      await part.start()
      await part.ready?.()
    }
    await Promise.all([observer.expectStatus(nameOrPort(/registry/, registry)), observer.watch(OUTAGE_MS)])
    observer.allowAnyStatus()
    await registry.start()
  }
}

export const killEach: JobEvent = async ({ site, observer }) => {
  for (const name of site.partNames.filter((name) => site.part(name).kill !== undefined)) {
    await observer.watch(2000)
    observer.allowAnyStatus()
    const part = site.disturb(name)
    await part.kill?.()
    await observer.watch(2000)
    await part.start()
    await part.ready?.()
    await observer.expectHealthy().catch((error: Error) => {
      error.message = `after the kill of ${name}, ${error.message}`
      throw error
    })
  }
}

/** Restarts the parts one at a time. Another instance serves meanwhile, so readers must get no error. */
export async function restartInTurn({ site, observer }: Scene, ...names: string[]): Promise<void> {
  observer.allowAnyStatus()
  for (const part of names.map((name) => site.part(name))) {
    await observer.watch(5000)
    await part.stop()
    await part.start()
    await part.ready?.()
  }
}

/** Makes a server reject the job's password for 20 seconds. */
export async function rejectPassword(
  { site, observer }: Scene,
  password: string,
  setPassword: (password: string) => Promise<unknown>,
): Promise<void> {
  site.forbidExits()
  observer.allowAnyStatus()
  await setPassword('changed-by-mistake')
  await observer.watch(20_000)
  await setPassword(password)
}

export function expectDeadLetters({ site, observer }: Scene, topic: string, count: number): Promise<void> {
  return observer.eventually(async () => {
    const { code, stdout, output } = await site.attempt(`ottla dead-letters list ${topic} -o json`)
    const sources: { pending: number; replayed: number }[] = code === 0 ? JSON.parse(stdout) : []
    const found = sources.reduce((sum, { pending, replayed }) => sum + pending + replayed, 0)
    return found === count ? undefined : `${topic} should have ${count} dead letters: ${output}`
  }, 90_000)
}

/**
 * Ends a backfill, after retention has had time to act. The job must have begun with old records, because a single new
 * one keeps its whole segment.
 */
export const endBackfill: JobEvent<{ feed: Feed }> = async ({ job, observer }) => {
  await observer.withoutWrites(() => observer.watch(15_000))
  job.feed.ageMs = 0
}

export function addPartitions(topic: string): JobEvent {
  return async ({ site, observer }) => {
    observer.allowAnyStatus()
    await site.run(`ottla topics alter ${topic} --partitions 5`)
    await observer.watch(15_000)
    await observer.expectResult(NEW_PARTITIONS_WITHIN_MS)
  }
}

/** Runs the steps of a migration, while the application goes on writing between them. */
export async function migrate(
  { observer }: Scene,
  query: (sql: string) => Promise<unknown>,
  steps: readonly string[],
): Promise<void> {
  observer.allowAnyStatus()
  for (const step of steps) {
    await query(step)
    await observer.watch(4000)
  }
}

/** Adds a column as Django does: with a default for the existing rows, and then as required. */
export const requireColumn = (table: string) => [
  `ALTER TABLE ${table} ADD region text DEFAULT 'north'`,
  `ALTER TABLE ${table} ALTER region SET NOT NULL`,
]

export const replaceColumn = (table: string, column: string, value = column) => [
  `ALTER TABLE ${table} ADD replacement text`,
  `UPDATE ${table} SET replacement = ${value}`,
  `LOCK ${table}; UPDATE ${table} SET replacement = ${value} WHERE replacement IS DISTINCT FROM ${value};
   ALTER TABLE ${table} DROP ${column}; ALTER TABLE ${table} RENAME replacement TO ${column}`,
]
