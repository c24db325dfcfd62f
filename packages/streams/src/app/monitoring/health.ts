import type { Health } from '@ottla/client'
import { chooseWorst, createHealth } from '@ottla/client/internal/user-code'
import { messageOf } from '@ottla/platform'
import type { PunctuatorFailure } from '../../runtime/punctuations.ts'
import { DeadLetterLimit } from '../../runtime/setbacks.ts'
import type { Lifecycle } from '../lifecycle.ts'
import type { RunningInstance } from '../running-instance.ts'
import type { LocalTask } from '../tasks/local-task.ts'
import type { StreamThread } from '../thread/stream-thread.ts'

/** A commit that takes this long is reported as a wait, like a call of the user's code. */
const SLOW_COMMIT_MS = 20_000

/**
 * Derives the health of an instance from its current state, so that no report can outlast its cause. `startError` is
 * the reason why its start has last had to wait.
 */
export function checkHealth(
  { state, failure }: Pick<Lifecycle, 'state' | 'failure'>,
  running: RunningInstance | undefined,
  startError: unknown,
): Health {
  if (failure !== undefined) return createHealth('failed', `the application has failed: ${messageOf(failure.error)}`)
  if (state === 'stopping' || state === 'stopped') return createHealth('closed', 'the application was closed')
  if (!running?.isStarted) {
    return startError === undefined
      ? createHealth('starting', 'the application is starting, or restoring its global stores')
      : createHealth('broker', `waiting for the brokers: ${messageOf(startError)}`)
  }
  const { instance, pool, brokersAwaySinceMs } = running
  const found =
    brokersAwaySinceMs === undefined ? [] : [createHealth('broker', 'no broker responds', brokersAwaySinceMs)]
  if (instance.isPaused()) found.push(createHealth('paused', 'the application is paused'))
  const busySinceMs = pool.threads
    .flatMap(({ activity, callQueues }) => [
      activity?.name === 'processing' ? activity.sinceMs : undefined,
      ...[...callQueues.values()].map((queue) => queue.busySinceMs),
    ])
    .reduce((oldest, one) => (one === undefined ? oldest : Math.min(one, oldest ?? one)), undefined)
  const worst = chooseWorst([
    ...found,
    ...pool.tasks.flatMap(checkTask),
    ...pool.tasks.flatMap(({ task }) => task.failingPunctuators.map((failure) => describePunctuator(task.id, failure))),
    ...instance.watch.listObstacles(busySinceMs),
    ...pool.threads.flatMap((thread) => checkThread(thread, running) ?? []),
  ])
  return instance.watch.withDeadLetters(worst)
}

function checkTask({ task }: LocalTask): Health[] {
  const { wait } = task.outcomes
  const found = [...(task.host.outages?.values() ?? [])].map(({ reason, sinceMs }) =>
    createHealth('outage', `a serde of the task ${task.id} waits: ${reason}`, sinceMs),
  )
  if (wait === undefined) return found
  const { cause } = Object(wait.error) as { readonly cause?: unknown }
  if (wait.error instanceof DeadLetterLimit) {
    const remedy = 'Fix the cause. If the records really are bad, restart the process.'
    return [{ ...createHealth('dead-letter-limit', wait.reason, wait.sinceMs), remedy }]
  }
  const text = `the task ${task.id} retries after ${wait.reason}${cause === undefined ? '' : `; caused by ${messageOf(cause)}`}`
  return [createHealth('outage', text, wait.sinceMs), ...found]
}

/** The cause is usually in a store, so a restart would meet it again. */
function describePunctuator(taskId: string, { step, count, sinceMs, reason }: PunctuatorFailure): Health {
  const runs = count === 1 ? 'its last run' : `its last ${count} runs`
  const text = `a punctuator of the step ${step} in the task ${taskId} has failed in ${runs}: ${reason}`
  const remedy = 'Fix the punctuator, or make it delete the stored entry that it fails on, and deploy the application.'
  return { ...createHealth('failed', text, sinceMs), needsRestart: false, remedy }
}

function checkThread({ state, tasks, activity, failingSinceMs }: StreamThread, { instance }: RunningInstance) {
  const { client, settings } = instance
  const nowMs = client.clock.monotonicMs()
  const { maxPollIntervalMs } = settings.consumer
  if (activity?.name === 'processing' && nowMs - activity.sinceMs >= maxPollIntervalMs)
    return createHealth('hung-handler', `a record has taken longer than max.poll.interval.ms (${maxPollIntervalMs})`)
  const waitedMs = nowMs - (failingSinceMs ?? (activity?.name === 'committing' ? activity.sinceMs : nowMs))
  if (waitedMs >= SLOW_COMMIT_MS)
    return createHealth('broker', 'waiting for the brokers to accept a commit', client.clock.now() - waitedMs)
  if (state === 'RUNNING' || state === 'PENDING_SHUTDOWN') return undefined
  const restoring = [...tasks.open.values()].filter(({ role }) => role === 'restoring').map(({ task }) => task.id)
  return restoring.length > 0
    ? createHealth('starting', `restoring the tasks ${restoring.join(', ')}`)
    : createHealth('group', `waiting for an assignment from the group ${settings.applicationId}`)
}
