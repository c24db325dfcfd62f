import { Worker } from 'node:worker_threads'
import { DiskError } from '../../disk/disk.ts'
import { pushAll } from '../../long-lists.ts'
import { diskError } from './disk-error.ts'
import { type SyncResult, type SyncTarget, syncOnPool } from './pool-sync.ts'
import { GROUP_JOBS_MIN, syncThreadSource } from './sync-thread-source.ts'
import { findSyncfsOptions, type SyncfsOptions } from './syncfs-options.ts'

/** The maximum number of threads under a backlog of jobs that run separately. The kernel batches concurrent syncs. */
const BACKLOG_THREADS = 6
const BACKLOG_PER_THREAD = 3
/** Extra threads start only for a backlog that lasts this long, because it may grow into a group, which needs none. */
const GROW_AFTER_MS = 20
/** The limit on a group, which must fit into the small heap of a thread. */
const GROUP_JOBS_MAX = 1024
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
 *
 * If many jobs are queued, as when thousands of logs close, a thread takes them as a group and syncs their file system
 * once. It hands back the jobs for which that is not safe or not faster, and those then run separately.
 */
export class SyncThreads {
  readonly #threadsMax: number
  readonly #threads: SyncThread[] = []
  readonly #findSyncfs: () => SyncfsOptions | undefined
  #syncfs: { readonly options: SyncfsOptions | undefined } | undefined
  readonly #waiting: SyncJob[] = []
  /** The waiting syncs, by file descriptor or by the path of the directory. */
  readonly #joinable = new Map<number | string, SyncJob>()
  /** The jobs that a group has handed back. They are older than the waiting jobs, so they run first. */
  readonly #handedBack: SyncJob[] = []
  #poolJobsLeft: number
  #isPoolBusy = false
  #growing: NodeJS.Timeout | undefined
  #trimming: NodeJS.Timeout | undefined

  constructor(threadsMax: number, poolJobs = POOL_JOBS, findSyncfs = findSyncfsOptions) {
    this.#threadsMax = threadsMax
    this.#poolJobsLeft = poolJobs
    this.#findSyncfs = findSyncfs
  }

  /** Makes the data of an open file survive a crash. The caller keeps `fd` open until this settles. */
  syncFile(fd: number, path: string): Promise<void> {
    return this.#submit({ kind: 'file', fd, path }, 'sync')
  }

  /** Makes the entries of a directory durable. */
  syncDirectory(path: string): Promise<void> {
    return this.#submit({ kind: 'directory', path }, 'sync directory')
  }

  /**
   * Replaces a file atomically and syncs its content. All steps run on one thread, because each thread switch is slow
   * under CPU load and a shutdown replaces thousands of files.
   */
  replaceFile(path: string, bytes: Uint8Array): Promise<void> {
    // Copy the bytes, because posting a view would clone its entire underlying buffer.
    return this.#submit({ kind: 'replacement', path, bytes: new Uint8Array(bytes) }, 'replace')
  }

  /** Writes a file in place and syncs its content. */
  overwriteFile(path: string, bytes: Uint8Array): Promise<void> {
    return this.#submit({ kind: 'overwrite', path, bytes: new Uint8Array(bytes) }, 'overwrite')
  }

  #submit(target: SyncTarget, operation: string): Promise<void> {
    const key = joinKeyOf(target)
    const same = key === undefined ? undefined : this.#joinable.get(key)
    if (same !== undefined) return same.promise
    const job = new SyncJob(target, operation)
    this.#waiting.push(job)
    if (key !== undefined) this.#joinable.set(key, job)
    this.#dispatch()
    return job.promise
  }

  /** Removes the oldest waiting jobs. Later syncs cannot join them, because they may miss later writes. */
  #take(count: number): SyncJob[] {
    const jobs = this.#waiting.splice(0, count)
    for (const { target } of jobs) {
      const key = joinKeyOf(target)
      if (key !== undefined) this.#joinable.delete(key)
    }
    return jobs
  }

  get #isGroupWaiting(): boolean {
    return process.platform === 'linux' && this.#waiting.length >= GROUP_JOBS_MIN
  }

  /** Whether the jobs that will run separately are too many for the existing threads. */
  get #needsExtraThread(): boolean {
    const threads = this.#threads
    if (threads.length >= BACKLOG_THREADS) return false
    const isGrouping = this.#isGroupWaiting || threads.some(({ hasGroup }) => hasGroup)
    return this.#handedBack.length + (isGrouping ? 0 : this.#waiting.length) > threads.length * BACKLOG_PER_THREAD
  }

  #dispatch(): void {
    if (this.#waiting.length > BACKLOG_PER_THREAD) this.#poolJobsLeft = 0
    if (this.#poolJobsLeft > 0) {
      if (!this.#isPoolBusy && this.#waiting.length > 0) void this.#runOnPool(this.#take(1)[0]!)
      return
    }
    while (this.#handedBack.length + this.#waiting.length > 0) {
      const idle = this.#threads.find((candidate) => candidate.isIdle)
      if (idle === undefined && this.#threads.length >= this.#threadsMax) {
        if (this.#needsExtraThread) this.#growing ??= setTimeout(() => this.#grow(), GROW_AFTER_MS).unref()
        return
      }
      this.#runNext(idle ?? this.#startThread())
    }
  }

  #runNext(thread: SyncThread): void {
    if (this.#handedBack.length > 0) thread.run(this.#handedBack.splice(0, 1))
    else if (!this.#isGroupWaiting) thread.run(this.#take(1))
    else {
      this.#syncfs ??= { options: this.#findSyncfs() }
      thread.run(this.#take(GROUP_JOBS_MAX), this.#syncfs.options)
    }
  }

  #grow(): void {
    this.#growing = undefined
    while (this.#needsExtraThread) this.#runNext(this.#startThread())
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

  #startThread(): SyncThread {
    const thread = new SyncThread({
      onIdle: (handedBack) => {
        pushAll(this.#handedBack, handedBack)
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

class SyncThread {
  readonly #worker: Worker
  #jobs: readonly SyncJob[] = []
  #isGone = false

  constructor(events: { onIdle: (handedBack: readonly SyncJob[]) => void; onGone: () => void }) {
    this.#worker = new Worker(syncThreadSource, {
      eval: true,
      name: 'sync',
      // The main thread's flags (loaders, conditions) are not needed here and slow down startup.
      execArgv: [],
      env: {},
      resourceLimits: { maxOldGenerationSizeMb: 16, maxYoungGenerationSizeMb: 2 },
    })
    this.#worker.unref()
    this.#worker.on('message', (results: readonly (SyncResult | undefined)[]) => {
      const jobs = this.#jobs
      this.#jobs = []
      // Only a thread with work to do keeps the process alive.
      this.#worker.unref()
      const handedBack: SyncJob[] = []
      for (const [index, job] of jobs.entries()) {
        const result = results[index]
        if (result === undefined) handedBack.push(job)
        else job.settle(result)
      }
      events.onIdle(handedBack)
    })
    const onGone = (cause: unknown) => {
      if (this.#isGone) return
      this.#isGone = true
      for (const job of this.#jobs) job.fail(cause)
      this.#jobs = []
      events.onGone()
    }
    this.#worker.on('error', onGone)
    this.#worker.on('exit', (code) => onGone(new Error(`the sync thread ended with code ${code}`)))
  }

  get isIdle(): boolean {
    return this.#jobs.length === 0
  }

  get hasGroup(): boolean {
    return this.#jobs.length > 1
  }

  /** Terminates the thread to free its memory. */
  end(): void {
    this.#isGone = true
    void this.#worker.terminate()
  }

  run(jobs: readonly SyncJob[], syncfs?: SyncfsOptions): void {
    this.#jobs = jobs
    this.#worker.ref()
    this.#worker.postMessage({ targets: jobs.map(({ target }) => target), syncfs })
  }
}

class SyncJob {
  readonly target: SyncTarget
  readonly promise: Promise<void>
  readonly #operation: string
  #resolve!: () => void
  #reject!: (error: DiskError) => void

  constructor(target: SyncTarget, operation: string) {
    this.target = target
    this.#operation = operation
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
    this.#reject(diskError(operation, this.target.path, Object.assign(new Error(message), { code })))
  }

  fail(cause: unknown): void {
    this.#reject(new DiskError('io', { operation: this.#operation, path: this.target.path, cause }))
  }
}

/** Returns the key by which two syncs of the same thing are merged. Jobs that write are never merged. */
function joinKeyOf(target: SyncTarget): number | string | undefined {
  if (target.kind === 'file') return target.fd
  return target.kind === 'directory' ? target.path : undefined
}
