import { Worker } from 'node:worker_threads'
import { type TaskTable, WorkerLost, type Workers, type WorkerTasks } from '../workers.ts'
import { availableCores } from './cpu-quota.ts'

export interface NodeWorkersOptions {
  /**
   * The module that each worker thread loads. It exports `tasks`, and must be plain JavaScript, because Node.js does
   * not load TypeScript from node_modules. An application that is bundled into one file names a second bundle here.
   */
  taskModule?: URL
  /**
   * An alternative to `taskModule`: CommonJS source that was already read. Threads that start later then run the
   * original code even if the file has changed.
   */
  taskScript?: TaskScript
  /** Tasks that run asynchronously on the calling thread if no module or script is given. */
  tasks?: TaskTable
  threadsMax?: number
}

export interface TaskScript {
  readonly filename: string
  readonly source: string
}

/** Defines `load`, which runs a `TaskScript` in a thread and returns its exports. */
export const LOAD_SCRIPT_SOURCE = `
const { createRequire } = require('node:module')
const { dirname } = require('node:path')
const { compileFunction } = require('node:vm')
function load({ filename, source }) {
  const module = { exports: {} }
  const run = compileFunction(source, ['exports', 'require', 'module', '__filename', '__dirname'], { filename })
  run(module.exports, createRequire(filename), module, filename, dirname(filename))
  return module.exports
}`

/**
 * Runs tasks on worker threads. The threads start when first needed, and keep the process alive only while they are
 * busy.
 */
export class NodeWorkers implements Workers {
  readonly #options: NodeWorkersOptions
  #threadsMax: number | undefined
  readonly #threads: TaskThread[] = []
  readonly #waiting: Job[] = []
  #isClosed = false

  constructor(options: NodeWorkersOptions = {}) {
    this.#options = options
    this.#threadsMax = options.threadsMax
  }

  run<Name extends keyof WorkerTasks & string>(
    name: Name,
    input: WorkerTasks[Name]['input'],
    transfer: readonly ArrayBuffer[] = [],
  ): Promise<WorkerTasks[Name]['output']> {
    const { taskModule, taskScript } = this.#options
    const code = taskScript ?? taskModule?.href
    if (this.#isClosed) return Promise.reject(new WorkerLost(name))
    if (code === undefined) return runHere(this.#options.tasks ?? {}, { name, input, transfer })
    return new Promise((resolve, reject) => {
      this.#waiting.push({ name, input, transfer, resolve: resolve as (output: unknown) => void, reject })
      this.#dispatch(code)
    })
  }

  async close(): Promise<void> {
    this.#isClosed = true
    for (const job of this.#waiting.splice(0)) job.reject(new WorkerLost(job.name))
    await Promise.all(this.#threads.map((thread) => thread.stop()))
  }

  #dispatch(code: TaskCode): void {
    while (this.#waiting.length > 0) {
      const thread = this.#threads.find((candidate) => candidate.isIdle) ?? this.#startThread(code)
      if (thread === undefined) return
      thread.run(this.#waiting.shift()!)
    }
  }

  #startThread(code: TaskCode): TaskThread | undefined {
    // One core is left for the event loop. The count is capped, because more than a few threads would only compete for
    // memory bandwidth.
    this.#threadsMax ??= Math.max(1, Math.min(4, availableCores() - 1))
    if (this.#threads.length >= this.#threadsMax) return undefined
    const thread = new TaskThread(code, {
      onIdle: () => this.#dispatch(code),
      onGone: () => {
        this.#threads.splice(this.#threads.indexOf(thread), 1)
        this.#dispatch(code)
      },
    })
    this.#threads.push(thread)
    return thread
  }
}

/** A module URL or a script. */
type TaskCode = string | TaskScript

interface Job {
  name: string
  input: unknown
  transfer: readonly ArrayBuffer[]
  resolve: (output: unknown) => void
  reject: (error: unknown) => void
}

type Answer = { output: unknown } | { error: ErrorParts }

interface ErrorParts {
  name: string
  message: string
  stack: string | undefined
  /** The error's own primitive properties, such as `kind` and `code`. */
  properties: Record<string, unknown>
}

/** The `nice` value of task threads. Background tasks are less urgent than produce requests. */
export const NICENESS = 10

/**
 * The thread's source, as a string so that a single-file bundle needs no second file.
 *
 * The thread lowers its own priority, because a task that shares a core with the event loop or the I/O threads delays
 * appends by whole scheduler time slices. Only Linux has per-thread priorities. The thread id comes from /proc, unless
 * that /proc belongs to another PID namespace. Failures are ignored.
 */
const threadSource = `
const { parentPort, workerData } = require('node:worker_threads')
const { readlinkSync } = require('node:fs')
const { getPriority, setPriority } = require('node:os')
let loading
function lowerPriority() {
  try {
    const [processId, , threadId] = readlinkSync('/proc/thread-self').split('/')
    if (Number(processId) !== process.pid) return
    if (getPriority(Number(threadId)) < ${NICENESS}) setPriority(Number(threadId), ${NICENESS})
  } catch {}
}
if (process.platform === 'linux') lowerPriority()
${LOAD_SCRIPT_SOURCE}
function partsOf(error) {
  if (!(error instanceof Error)) return { name: 'Error', message: String(error), stack: undefined, properties: {} }
  const properties = {}
  for (const [key, value] of Object.entries(error)) {
    if (['string', 'number', 'boolean'].includes(typeof value)) properties[key] = value
  }
  return { name: error.name, message: error.message, stack: error.stack, properties }
}
parentPort.on('message', async ({ name, input }) => {
  try {
    loading ??= typeof workerData === 'string' ? import(workerData) : load(workerData)
    const { tasks } = await loading
    const task = tasks?.[name]
    if (task === undefined) throw new Error('no task is called ' + name)
    const transferred = []
    const output = await task(input, (...buffers) => buffers.forEach((buffer) => transferred.push(buffer)))
    parentPort.postMessage({ output }, transferred)
  } catch (error) {
    parentPort.postMessage({ error: partsOf(error) })
  }
})
`

class TaskThread {
  readonly #worker: Worker
  #job: Job | undefined
  #isGone = false

  constructor(code: TaskCode, events: { onIdle: () => void; onGone: () => void }) {
    this.#worker = new Worker(threadSource, { eval: true, name: 'task', execArgv: [], workerData: code })
    this.#worker.unref()
    this.#worker.on('message', (answer: Answer) => {
      const job = this.#job
      this.#job = undefined
      this.#worker.unref()
      if ('error' in answer) job?.reject(errorOf(answer.error))
      else job?.resolve(answer.output)
      events.onIdle()
    })
    const onGone = (cause: unknown) => {
      if (this.#isGone) return
      this.#isGone = true
      const job = this.#job
      this.#job = undefined
      job?.reject(new WorkerLost(job.name, { cause }))
      events.onGone()
    }
    this.#worker.on('error', onGone)
    this.#worker.on('exit', (code) => onGone(new Error(`the worker thread ended with code ${code}`)))
  }

  get isIdle(): boolean {
    return this.#job === undefined
  }

  run(job: Job): void {
    try {
      this.#worker.postMessage({ name: job.name, input: job.input }, [...job.transfer])
    } catch (error) {
      // The input cannot be cloned, which is the caller's error. The thread is still usable.
      job.reject(error)
      return
    }
    this.#job = job
    this.#worker.ref()
  }

  async stop(): Promise<void> {
    await this.#worker.terminate()
  }
}

function errorOf(parts: ErrorParts): Error {
  const error = new Error(parts.message)
  Object.defineProperty(error, 'name', { value: parts.name, configurable: true, writable: true })
  Object.defineProperty(error, 'stack', { value: parts.stack, configurable: true, writable: true })
  return Object.assign(error, parts.properties)
}

/**
 * Runs a task on the calling thread. The input is still cloned and transferred, so that no code can rely on shared
 * memory.
 */
async function runHere(
  tasks: TaskTable,
  { name, input, transfer }: { name: keyof WorkerTasks & string; input: unknown; transfer: readonly ArrayBuffer[] },
): Promise<never> {
  const task = (tasks as Record<string, ((input: unknown, transfer: () => void) => unknown) | undefined>)[name]
  if (task === undefined) throw new Error(`no task is called ${name}`)
  const own = structuredClone(input, { transfer: [...transfer] })
  await new Promise<void>((resolve) => setImmediate(resolve))
  return (await task(own, () => undefined)) as never
}
