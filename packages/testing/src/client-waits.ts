import { type WatchedRunner, watchClients } from '@ottla/client/internal'
import { endsWithin } from '@ottla/platform'
import { realTime } from './machine/real-time.ts'

/** The default of `auto.commit.interval.ms`. It equals the default timeout of a test in Jest and Vitest. */
const USUAL_COMMIT_INTERVAL_MS = 5_000
/** A held record is set aside within this time, so longer advances need no further retries. */
const HELD_MS_MAX = 660_000
/** How long an advance waits in real time for the retries of held records, in total. */
const RETRIES_MS_MAX = 3_000

const { commits, runners } = watchClients()

/** Makes the group's consumers in this process auto-commit now. A longer interval is left alone, because a test may have set it to prevent commits. */
export function hurryCommits(clusterId: string | null | undefined, groupId: string | undefined): Promise<unknown> {
  const own = [...commits].filter((one) => one.groupId === groupId && (one.clusterId ?? clusterId) === clusterId)
  return Promise.all(own.map((one) => one.intervalMs <= USUAL_COMMIT_INTERVAL_MS && one.commitNow()))
}

/** Describes the records that the group's handlers in this process hold or retry. */
export function listObstacles(clusterId: string | null | undefined, groupId: string): string[] {
  const own = [...runners].filter((one) => one.groupId === groupId && one.clusterId === clusterId)
  return own.flatMap(({ runner }) => runner.listObstacles().map(({ message }) => message))
}

/**
 * Lets this time pass for the handlers that hold a record, and returns undefined if there are none. Their results are
 * committed first, because the same advance can end their sessions on the brokers.
 */
export function advanceHandlers(clusterId: string, durationMs: number): Promise<unknown> | undefined {
  const holding = [...runners].filter((one) => one.clusterId === clusterId && one.runner.heldCount > 0)
  return holding.length === 0 ? undefined : Promise.all(holding.map((one) => advanceOne(one, durationMs)))
}

async function advanceOne({ runner, clusterId, groupId }: WatchedRunner, durationMs: number): Promise<void> {
  const deadlineMs = realTime.monotonicMs() + RETRIES_MS_MAX
  let leftMs = Math.min(durationMs, HELD_MS_MAX)
  while (realTime.monotonicMs() < deadlineMs && (runner.isCalling || (leftMs > 0 && runner.heldCount > 0))) {
    const stepMs = runner.isCalling ? 0 : Math.min(leftMs, runner.delayMs)
    leftMs -= stepMs
    runner.advance(stepMs)
    await realTime.sleep(1)
  }
  runner.advance(leftMs)
  await endsWithin(realTime, 1_000, hurryCommits(clusterId, groupId))
}
