import { cpus, freemem } from 'node:os'

export interface Limits {
  /** Jobs start at once while their weights add up to no more than this. The job with the highest priority always runs. */
  readonly capacity: number
  /** The largest number of jobs that idle cores can lead to. */
  readonly max: number
  /** The period over which the load is measured. It must cover the start of a job. */
  readonly periodMs: number
  /** How many cores must have been idle in that period for a further job to start. */
  readonly idleCores: number
}

export interface JobOptions {
  /** Jobs with the same lock never run at once. */
  readonly lock?: string | undefined
  /** A job with a higher priority starts first. The default is 0. */
  readonly priority?: number
  /** The job's share of the capacity. The default is 1. */
  readonly weight?: number
}

interface Job extends JobOptions {
  readonly priority: number
  readonly weight: number
  start(): void
}

/** A server that has just started uses little memory, so much must be left. */
const FREE_BYTES_MIN = 3 * 2 ** 30

/**
 * Starts jobs by priority, and then in the order of their arrival. A light job passes one that does not fit. While the running
 * jobs wait more than their weights say, and so leave a core idle, it starts further ones.
 */
export class Scheduler {
  readonly #limits: Limits
  readonly #waiting: Job[] = []
  readonly #running = new Set<Job>()
  readonly #timer: NodeJS.Timeout

  /** `hasRoom` says whether the machine could have run another job since its last call. */
  constructor(limits: Limits, hasRoom = watchLoad(limits.idleCores)) {
    this.#limits = limits
    this.#timer = setInterval(() => {
      if (hasRoom() && this.#running.size < limits.max) this.#startNext(() => true)
    }, limits.periodMs)
  }

  /** Runs the work when its turn has come. */
  async run<T>(work: () => Promise<T>, { lock, priority = 0, weight = 1 }: JobOptions = {}): Promise<T> {
    const job = await new Promise<Job>((resolve) => {
      const queued: Job = { lock, priority, weight, start: () => resolve(queued) }
      this.#waiting.splice(this.#waiting.findLastIndex((other) => other.priority >= priority) + 1, 0, queued)
      this.#fill()
    })
    try {
      return await work()
    } finally {
      this.#running.delete(job)
      // The caller may have a further job, which must not lose its turn to one with a lower priority.
      setImmediate(() => this.#fill())
    }
  }

  close(): void {
    clearInterval(this.#timer)
  }

  #fill(): void {
    const running = [...this.#running]
    const room = running.reduce((left, { weight }) => left - weight, this.#limits.capacity)
    // Light jobs would otherwise take the room that a heavy one needs, one after the other.
    const isFirst = (job: Job) => running.every(({ priority }) => priority < job.priority)
    if (this.#startNext((job) => job.weight <= room || isFirst(job))) this.#fill()
  }

  #startNext(mayStart: (job: Job) => boolean): boolean {
    const held = [...this.#running].map(({ lock }) => lock)
    const index = this.#waiting.findIndex(
      (job) => mayStart(job) && (job.lock === undefined || !held.includes(job.lock)),
    )
    if (index < 0) return false
    const job = this.#waiting.splice(index, 1)[0]!
    this.#running.add(job)
    job.start()
    return true
  }
}

/** Work at a low priority gives way to a job, so its time counts as idle. */
function watchLoad(idleCores: number): () => boolean {
  const measure = () => ({
    atMs: performance.now(),
    idleMs: cpus().reduce((sum, { times }) => sum + times.idle + times.nice, 0),
  })
  let last = measure()
  return () => {
    const before = last
    last = measure()
    return (last.idleMs - before.idleMs) / (last.atMs - before.atMs) >= idleCores && freemem() >= FREE_BYTES_MIN
  }
}
