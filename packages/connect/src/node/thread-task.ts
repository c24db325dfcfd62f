import { Worker } from 'node:worker_threads'
import { ConnectError } from '@ottla/connect-data'
import { messageOf } from '@ottla/platform'
import { classify } from '../runtime/outage-policy.ts'
import type { TaskHandle, TaskHost, TaskLaunch } from '../runtime/task.ts'
import type { FromThread, ThreadData, ToThread } from './thread-message.ts'

export interface ThreadOptions {
  readonly module: URL
  readonly heapMb: number
}

const LEVELS = ['error', 'warn', 'info', 'debug', 'trace'] as const

/**
 * Runs a task in its own thread, so that an infinite loop, an uncaught error or heap exhaustion ends only that thread.
 */
export function launchInThread(
  { spec, host, counters, logger }: TaskLaunch,
  { module, heapMb }: ThreadOptions,
): TaskHandle {
  const workerData: ThreadData = {
    spec,
    counters: counters.memory,
    levels: LEVELS.filter((level) => logger.isEnabled(level)),
  }
  // Node ends the whole process if a thread overshoots its limit by more than 16 MB. One collection can promote a third
  // of the young generation, which is 64 MB with the default of Node 24.
  const resourceLimits = { maxOldGenerationSizeMb: heapMb, maxYoungGenerationSizeMb: 24 }
  const thread = new Worker(module, { workerData, resourceLimits })
  const send = (message: ToThread) => thread.postMessage(message)
  let isKilled = false
  const kill = async () => {
    isKilled = true
    await thread.terminate()
  }
  const ended = new Promise<void>((resolve, reject) => {
    thread.on('message', (message: FromThread) => {
      if (message.type === 'call') void answer(host, message, send)
      else if (message.type === 'log') logger[message.level](message.fields, message.message)
      else if (message.trace === undefined) resolve()
      else reject(Object.assign(new ConnectError('the task failed'), { stack: message.trace }))
    })
    thread.on('error', (error: NodeJS.ErrnoException | undefined) => {
      const isFull = error?.code === 'ERR_WORKER_OUT_OF_MEMORY'
      reject(isFull ? new ConnectError(`the task needs more heap than task.thread.heap.mb allows (${heapMb})`) : error)
    })
    thread.on('exit', (code) =>
      isKilled ? resolve() : reject(new ConnectError(`the thread of the task exited with code ${code}`)),
    )
  })
  return {
    ended: ended.finally(kill),
    setPaused: (isPaused) => send({ type: 'pause', isPaused }),
    stop: () => send({ type: 'stop' }),
    kill,
  }
}

async function answer(
  host: TaskHost,
  { id, method, argument }: FromThread & { type: 'call' },
  send: (message: ToThread) => void,
): Promise<void> {
  const result = host[method](argument as never)
  if (id === undefined) return
  try {
    send({ type: 'reply', id, result: await result })
  } catch (error) {
    send({ type: 'reply', id, error: messageOf(error), failureClass: classify(error) })
  }
}
