import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import { ConnectError } from '@ottla/connect-data'
import { defineLogger } from '@ottla/platform'
import type { Properties } from '../config/config-def.ts'
import { defaultPlatform } from '../define/context.ts'
import { Clients } from '../runtime/clients.ts'
import { launchTask } from '../runtime/launch-task.ts'
import { type AnyPlugin, Plugins } from '../runtime/plugins.ts'
import { redactFields, traceOf } from '../runtime/redaction.ts'
import type { TaskHost } from '../runtime/task.ts'
import { TaskCounters } from '../runtime/task-counters.ts'
import type { FromThread, ThreadData, ToThread } from './thread-message.ts'

/**
 * Runs a task inside a worker thread. Call it from the worker's `taskModule`, as in `serveTask(() => [mySource])`.
 * `loadPlugins` receives the worker's settings.
 */
export async function serveTask(
  loadPlugins: (worker: Properties) => readonly AnyPlugin[] | Promise<readonly AnyPlugin[]>,
): Promise<void> {
  const port = parentPort
  if (port === null) throw new ConnectError('serveTask runs only in a thread that a Connect worker has started')
  const { spec, counters, levels } = workerData as ThreadData
  const send = (message: FromThread) => port.postMessage(message)
  const logger = defineLogger({
    isEnabled: (level) => levels.includes(level),
    write: (level, fields, message) =>
      send({ type: 'log', level, fields: redactFields(fields, spec.secrets), message }),
  })
  try {
    const plugins = new Plugins(await loadPlugins(spec.worker))
    const platform = defaultPlatform(logger)
    const clients = new Clients({ properties: spec.worker, connection: spec.connection, platform })
    const task = launchTask(
      { spec, host: remoteHost(port), counters: new TaskCounters(counters), logger },
      { plugins, clients, platform },
    )
    port.on('message', (message: ToThread) => {
      if (message.type === 'pause') task.setPaused(message.isPaused)
      if (message.type === 'stop') task.stop()
    })
    await task.ended
    send({ type: 'ended' })
  } catch (error) {
    send({ type: 'ended', trace: traceOf(error, spec.secrets) })
  }
}

function remoteHost(port: MessagePort): TaskHost {
  const waiting = new Map<number, (reply: ToThread & { type: 'reply' }) => void>()
  let nextId = 0
  port.on('message', (message: ToThread) => {
    if (message.type !== 'reply') return
    waiting.get(message.id)?.(message)
    waiting.delete(message.id)
  })
  const notify = (method: keyof TaskHost) => (argument?: unknown) =>
    port.postMessage({ type: 'call', method, argument } satisfies FromThread)
  const request = (method: keyof TaskHost) => (argument?: unknown) =>
    new Promise<never>((resolve, reject) => {
      const id = nextId++
      port.postMessage({ type: 'call', id, method, argument } satisfies FromThread)
      waiting.set(id, ({ result, error, failureClass }) =>
        error === undefined ? resolve(result as never) : reject(new ConnectError(error, { failureClass })),
      )
    })
  return {
    started: notify('started'),
    usedTopic: notify('usedTopic'),
    reportWait: notify('reportWait'),
    noteDeadLetter: notify('noteDeadLetter'),
    loggedIn: notify('loggedIn'),
    failing: notify('failing'),
    committedOffsets: notify('committedOffsets'),
    reportGap: request('reportGap'),
    closeGaps: request('closeGaps'),
    listGapsOf: request('listGapsOf'),
    readNotes: request('readNotes'),
    storeNotes: request('storeNotes'),
    readNote: request('readNote'),
    storeNote: request('storeNote'),
    readOffset: request('readOffset'),
    storeOffsets: request('storeOffsets'),
    prepareOffsets: request('prepareOffsets'),
    checkCurrent: request('checkCurrent'),
  }
}
