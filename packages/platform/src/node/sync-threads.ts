import { Worker } from 'node:worker_threads'
import { DiskError } from '../disk.ts'
import { diskError } from './disk-error.ts'
import { type SyncResult, type SyncTarget, syncOnPool, UNSUPPORTED_SYNC_CODES } from './pool-sync.ts'

/**
 * The maximum number of threads under a backlog. Closing many logs queues many small syncs, and the kernel batches
 * concurrent ones.
 */
const BACKLOG_THREADS = 6
const BACKLOG_PER_THREAD = 3
/**
 * How long extra threads are kept. Backlogs come in waves, and starting threads for each wave would cost more than the
 * syncs.
 */
const TRIM_AFTER_MS = 5_000
/**
 * The first this many sync jobs run on libuv's thread pool instead of a dedicated thread. That is more jobs than an
 * empty broker needs to start.
 */
const POOL_JOBS = 32

/**
 * Dedicated threads for `fsync`.
 *
 * Node runs file operations on a pool of four threads. An fsync can take seconds on a busy disk, so four of them would
 * block every read of the broker. Instead, each sync thread is a worker that runs one blocking job at a time. File
 * descriptors are shared across the process, so only the number is passed.
 *
 * A thread takes 50 ms to start, so the first few jobs do run on the pool, one at a time, unless a backlog builds up.
 *
 * Jobs are queued here rather than in the threads. A `sync` of a file therefore joins a queued sync of the same file,
 * which covers the writes before both calls.
 */
export class SyncThreads {
  readonly #threadsMax: number
  readonly #threads: SyncThread[] = []
  readonly #waiting: SyncJob[] = []
  #poolJobsLeft: number
  #isPoolBusy = false
  #trimming: NodeJS.Timeout | undefined

  constructor(threadsMax: number, poolJobs = POOL_JOBS) {
    this.#threadsMax = threadsMax
    this.#poolJobsLeft = poolJobs
  }

  /** Makes the data of an open file survive a crash. The caller keeps `fd` open until this settles. */
  syncFile(fd: number, path: string): Promise<void> {
    return this.#submit({ kind: 'file', fd }, 'sync', path)
  }

  /** Makes the entries of a directory durable. */
  syncDirectory(path: string): Promise<void> {
    return this.#submit({ kind: 'directory', path }, 'sync directory', path)
  }

  /**
   * Replaces a file atomically and syncs its content. All steps run on one thread, because each thread switch is slow
   * under CPU load and a shutdown replaces thousands of files.
   */
  replaceFile(path: string, bytes: Uint8Array): Promise<void> {
    // Copy the bytes, because posting a view would clone its entire underlying buffer.
    return this.#submit({ kind: 'replacement', path, bytes: new Uint8Array(bytes) }, 'replace', path)
  }

  #submit(target: SyncTarget, operation: string, path: string): Promise<void> {
    const same = this.#waiting.find((job) => isSameTarget(job.target, target))
    if (same !== undefined) return same.promise
    const job = new SyncJob(target, operation, path)
    this.#waiting.push(job)
    this.#dispatch()
    return job.promise
  }

  #dispatch(): void {
    if (this.#waiting.length > BACKLOG_PER_THREAD) this.#poolJobsLeft = 0
    if (this.#poolJobsLeft > 0) {
      if (!this.#isPoolBusy && this.#waiting.length > 0) void this.#runOnPool(this.#waiting.shift()!)
      return
    }
    while (this.#waiting.length > 0) {
      const thread = this.#threads.find((candidate) => candidate.isIdle) ?? this.#startThread()
      if (thread === undefined) return
      thread.run(this.#waiting.shift()!)
    }
  }

  async #runOnPool(job: SyncJob): Promise<void> {
    this.#poolJobsLeft -= 1
    this.#isPoolBusy = true
    job.settle(await syncOnPool(job.target))
    this.#isPoolBusy = false
    this.#dispatch()
  }

  /** Ends the idle threads that were started for a backlog. */
  #trim(): void {
    this.#trimming = undefined
    for (const thread of this.#threads.filter(({ isIdle }) => isIdle)) {
      if (this.#threads.length <= this.#threadsMax) return
      this.#threads.splice(this.#threads.indexOf(thread), 1)
      thread.end()
    }
  }

  #startThread(): SyncThread | undefined {
    const count = this.#threads.length
    const isBacklog = count < BACKLOG_THREADS && this.#waiting.length > count * BACKLOG_PER_THREAD
    if (count >= this.#threadsMax && !isBacklog) return undefined
    const thread = new SyncThread({
      onIdle: () => {
        this.#dispatch()
        if (this.#threads.length <= this.#threadsMax) return
        this.#trimming ??= setTimeout(() => this.#trim(), TRIM_AFTER_MS).unref()
      },
      onGone: () => {
        this.#threads.splice(this.#threads.indexOf(thread), 1)
        this.#dispatch()
      },
    })
    this.#threads.push(thread)
    return thread
  }
}

/** Plain JavaScript in a string, so that an app bundled into one file needs no second file for it. */
const threadSource = `
const { parentPort } = require('node:worker_threads')
const fs = require('node:fs')
const refused = new Set(${JSON.stringify(UNSUPPORTED_SYNC_CODES)})
function syncDirectory(path) {
  let fd
  try {
    fd = fs.openSync(path, 'r')
    fs.fsyncSync(fd)
  } catch (error) {
    if (!refused.has(error.code)) throw error
  } finally {
    if (fd !== undefined) fs.closeSync(fd)
  }
}
let operation
function replaceFile(path, bytes) {
  operation = 'open'
  const fd = fs.openSync(path + '.tmp', 'w', 0o600)
  try {
    operation = 'write'
    for (let written = 0; written < bytes.length; ) written += fs.writeSync(fd, bytes, written)
    operation = 'sync'
    fs.fdatasyncSync(fd)
  } finally {
    fs.closeSync(fd)
  }
  operation = 'rename'
  fs.renameSync(path + '.tmp', path)
}
parentPort.on('message', (target) => {
  operation = undefined
  try {
    if (target.kind === 'file') fs.fdatasyncSync(target.fd)
    else if (target.kind === 'directory') syncDirectory(target.path)
    else replaceFile(target.path, target.bytes)
    parentPort.postMessage({})
  } catch (error) {
    parentPort.postMessage({ error: { code: error.code, message: error.message, operation } })
  }
})
`

class SyncThread {
  readonly #worker: Worker
  #job: SyncJob | undefined
  #isGone = false

  constructor(events: { onIdle: () => void; onGone: () => void }) {
    this.#worker = new Worker(threadSource, {
      eval: true,
      name: 'sync',
      // The main thread's flags (loaders, conditions) are not needed here and slow down startup.
      execArgv: [],
      env: {},
      resourceLimits: { maxOldGenerationSizeMb: 16, maxYoungGenerationSizeMb: 2 },
    })
    this.#worker.unref()
    this.#worker.on('message', (answer: SyncResult) => {
      const job = this.#job
      this.#job = undefined
      // Only a thread with work to do keeps the process alive.
      this.#worker.unref()
      job?.settle(answer)
      events.onIdle()
    })
    const onGone = (cause: unknown) => {
      if (this.#isGone) return
      this.#isGone = true
      this.#job?.fail(cause)
      this.#job = undefined
      events.onGone()
    }
    this.#worker.on('error', onGone)
    this.#worker.on('exit', (code) => onGone(new Error(`the sync thread ended with code ${code}`)))
  }

  get isIdle(): boolean {
    return this.#job === undefined
  }

  /** Terminates the thread to free its memory. */
  end(): void {
    this.#isGone = true
    void this.#worker.terminate()
  }

  run(job: SyncJob): void {
    this.#job = job
    this.#worker.ref()
    this.#worker.postMessage(job.target)
  }
}

class SyncJob {
  readonly target: SyncTarget
  readonly promise: Promise<void>
  readonly #operation: string
  readonly #path: string
  #resolve!: () => void
  #reject!: (error: DiskError) => void

  constructor(target: SyncTarget, operation: string, path: string) {
    this.target = target
    this.#operation = operation
    this.#path = path
    this.promise = new Promise((resolve, reject) => {
      this.#resolve = resolve
      this.#reject = reject
    })
  }

  settle({ error }: SyncResult): void {
    if (error === undefined) {
      this.#resolve()
      return
    }
    const { code, message, operation = this.#operation } = error
    this.#reject(diskError(operation, this.#path, Object.assign(new Error(message), { code })))
  }

  fail(cause: unknown): void {
    this.#reject(new DiskError('io', { operation: this.#operation, path: this.#path, cause }))
  }
}

function isSameTarget(left: SyncTarget, right: SyncTarget): boolean {
  if (left.kind === 'file') return right.kind === 'file' && left.fd === right.fd
  return left.kind === 'directory' && right.kind === 'directory' && left.path === right.path
}
