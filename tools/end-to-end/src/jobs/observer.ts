/** Watches a job from outside, for the whole of an event. It imports nothing from the product. */
import { setTimeout as delay } from 'node:timers/promises'

/** A key, which the source never uses again after a delete, and the row's other values. */
export type Row = readonly [key: string, value: string]

export interface Reader {
  readonly name: string
  /** The parts that serve this reader. It may get errors from the time that one is disturbed until the job has caught up. */
  readonly needs: readonly string[]
  readonly intervalMs: number
  read(): Promise<Row[]>
}

export interface Status {
  readonly isClean: boolean
  /** The problems that the status reports, without the lines that it always prints. */
  readonly text: string
}

/** A running job, as its users see it. */
export interface Watched {
  /** Runs one step of the source application. It rejects if the application is blocked. */
  write(): Promise<void>
  /** Returns the right result, from the source database or the acknowledged writes. */
  expected(): Promise<Row[]>
  readonly readers: readonly Reader[]
  status(): Promise<Status>
}

/** A broken promise of a job, as opposed to an error in the test's own set-up. */
export class Violation extends Error {}

const STATUS_WITHIN_MS = 30_000
/** This only tells a stuck job from a slow one. It covers a session timeout, a transaction timeout and a backoff. */
const CATCH_UP_WITHIN_MS = 180_000
const WRITE_INTERVAL_MS = 500

interface StatusCheck {
  /** The pattern of the cause that the status must name, if the job does not work. */
  readonly truth: 'works' | RegExp
  lastTrueMs: number
  isConfirmed: boolean
}

export class Observer {
  /** The parts that were stopped or cut off since the job last caught up. */
  readonly #disturbed: Set<string>
  readonly #job: Watched
  readonly #stopped = new AbortController()
  readonly #latest = new Map<Reader, { startMs: number; result: Row[] | Error }>()
  readonly #seen = new Map<Reader, Set<string>>()
  readonly #loops: Promise<void>[]
  #statusCheck: StatusCheck | undefined
  #nextStatusMs = 0
  #writing: Promise<void> = Promise.resolve()
  #pauses = 0
  #writes = 0

  constructor(job: Watched, disturbed: Set<string>) {
    this.#job = job
    this.#disturbed = disturbed
    this.#loops = [
      this.#repeat(WRITE_INTERVAL_MS, () => this.#write()),
      this.#repeat(500, () => this.#checkStatus()),
      ...job.readers.map((reader) => this.#repeat(reader.intervalMs, () => this.#read(reader))),
    ]
  }

  /** Lets time pass. Like all methods that wait, it rejects at the first violation. */
  async watch(durationMs: number): Promise<void> {
    const { signal } = this.#stopped
    await delay(durationMs, undefined, { signal }).catch(() => signal.throwIfAborted())
  }

  /** Waits until `findProblem` returns nothing. Only an attempt that began after the limit can fail. */
  async eventually(findProblem: () => Promise<string | undefined>, withinMs = CATCH_UP_WITHIN_MS): Promise<void> {
    for (const endMs = performance.now() + withinMs; ; await this.watch(1000)) {
      const isLast = performance.now() > endMs
      const problem = await findProblem()
      if (problem === undefined) return
      if (!isLast) continue
      const { isClean, text } = await this.#job.status()
      throw new Violation(`${problem}; the status ${isClean ? 'is clean' : `says: ${text}`}`)
    }
  }

  /** Waits until the status tells this truth, and holds it to that until `allowAnyStatus`. */
  async expectStatus(truth: StatusCheck['truth']): Promise<void> {
    const check = { truth, lastTrueMs: performance.now(), isConfirmed: false }
    this.#statusCheck = check
    this.#nextStatusMs = 0
    while (!check.isConfirmed) await this.watch(200)
  }

  /** While a job restarts or recovers, the observer cannot know which status is true. */
  allowAnyStatus(): void {
    this.#statusCheck = undefined
  }

  /** Checks that new writes arrive, that every reader gets the right result, and that the status is then clean. */
  async expectHealthy(withinMs = CATCH_UP_WITHIN_MS): Promise<void> {
    await this.expectResult(withinMs)
    await this.expectStatus('works')
    this.#disturbed.clear()
  }

  /** Compares the result after a few more writes. The source pauses meanwhile, so that the two can become equal. */
  async expectResult(withinMs = CATCH_UP_WITHIN_MS): Promise<void> {
    for (const enough = this.#writes + 4; this.#writes < enough;) await this.watch(200)
    await this.withoutWrites(async () => {
      const sinceMs = performance.now()
      await this.eventually(() => this.#compare(sinceMs), withinMs)
    })
  }

  async withoutWrites(action: () => Promise<void>): Promise<void> {
    this.#pauses += 1
    try {
      await this.#writing
      await action()
    } finally {
      this.#pauses -= 1
    }
  }

  async stop(): Promise<void> {
    this.#stopped.abort()
    await Promise.all(this.#loops)
  }

  async #repeat(intervalMs: number, step: () => Promise<void>): Promise<void> {
    try {
      for (; ; await this.watch(intervalMs)) await step()
    } catch (error) {
      this.#stopped.abort(error)
    }
  }

  async #write(): Promise<void> {
    if (this.#pauses > 0) return
    this.#writing = this.#job.write().catch((error: Error) => {
      throw new Violation(`the source application failed: ${error.message}`)
    })
    await this.#writing
    this.#writes += 1
  }

  async #read(reader: Reader): Promise<void> {
    // The result exists from its first row on. DuckDB, for one, can fail while a table gets its first snapshot.
    const isExcused = () => !this.#seen.get(reader)?.size || reader.needs.some((part) => this.#disturbed.has(part))
    const [startMs, wasExcused] = [performance.now(), isExcused()]
    const result = await reader.read().catch((error: Error) => error)
    if (!(result instanceof Error)) await this.#checkSeenRows(reader, new Set(result.map(([key]) => key)))
    else if (!wasExcused && !isExcused()) throw new Violation(`${reader.name} got an error: ${result.message}`)
    this.#latest.set(reader, { startMs, result })
  }

  async #checkSeenRows(reader: Reader, keys: Set<string>): Promise<void> {
    const gone = new Set([...(this.#seen.get(reader) ?? [])].filter((key) => !keys.has(key)))
    // A row that the source has after the read also existed during the read.
    const missed = gone.size === 0 ? [] : (await this.#job.expected()).filter(([key]) => gone.has(key))
    if (missed.length > 0)
      throw new Violation(`${reader.name} missed ${missed.length} rows that it had seen, such as ${missed[0]![0]}`)
    this.#seen.set(reader, keys)
  }

  async #compare(sinceMs: number): Promise<string | undefined> {
    const expected = await this.#job.expected()
    if (expected.length === 0) return 'the source has no rows'
    for (const reader of this.#job.readers) {
      const latest = this.#latest.get(reader)
      if (latest === undefined || latest.startMs < sinceMs) return `${reader.name} gets no response`
      if (latest.result instanceof Error) return `${reader.name} cannot read the result: ${latest.result.message}`
      const difference = describeDifference(expected, latest.result)
      if (difference !== undefined) return `${reader.name} has a wrong result: ${difference}`
    }
    return undefined
  }

  async #checkStatus(): Promise<void> {
    const [check, startMs] = [this.#statusCheck, performance.now()]
    if (check === undefined || startMs < this.#nextStatusMs) return
    const { isClean, text } = await this.#job.status()
    if (check !== this.#statusCheck) return
    const { truth } = check
    const isTrue = truth === 'works' ? isClean : !isClean && truth.test(text)
    this.#nextStatusMs = performance.now() + (isTrue ? 10_000 : 4000)
    if (isTrue) {
      check.isConfirmed = true
      check.lastTrueMs = performance.now()
    } else if (startMs - check.lastTrueMs > STATUS_WITHIN_MS) {
      // The start of the request counts, so that a slow status command is not taken for a false one.
      if (truth === 'works') throw new Violation(`the job works, but its status says: ${text}`)
      throw new Violation(
        isClean ? 'the job waits, but its status is clean' : `the status does not name the cause: ${text}`,
      )
    }
  }
}

export function describeDifference(expected: readonly Row[], actual: readonly Row[]): string | undefined {
  const [right, found] = [new Map(expected), new Map(actual)]
  const once = new Set<string>()
  const kinds = {
    missing: expected.filter(([key]) => !found.has(key)),
    extra: actual.filter(([key]) => !right.has(key)),
    repeated: actual.filter(([key]) => once.size === once.add(key).size),
    different: actual
      .filter(([key, value]) => right.has(key) && right.get(key) !== value)
      .map(([key, value]): Row => [key, `${value} instead of ${right.get(key)}`]),
  }
  const parts = Object.entries(kinds).filter(([, rows]) => rows.length > 0)
  return parts.map(([kind, rows]) => `${rows.length} ${kind} (${rows[0]!.join(': ')})`).join(', ') || undefined
}
