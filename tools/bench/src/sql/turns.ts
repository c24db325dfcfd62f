import { setTimeout as delay } from 'node:timers/promises'
import type { Client } from '@ottla/client'
import { type AppProcess, cpuSecondsOf, lastLines } from '@ottla/rig'
import { listPartitions, PARTITION_COUNT } from './input.ts'
import type { OutputCheck } from './output-check.ts'

/** The time that an engine has used. Time in which it was suspended does not count. */
export interface Times {
  readonly cpuSeconds: number
  readonly seconds: number
  /** Like `seconds`, but without the samples in which the engine was idle. */
  readonly busySeconds: number
}

const NO_TIMES: Times = { cpuSeconds: 0, seconds: 0, busySeconds: 0 }
const SAMPLE_MS = 50
/** The speed of a shared machine changes from second to second. With turns this short, that affects all engines alike. */
const SAMPLES_PER_TURN = 5
/** An engine is idle in a sample if it has used at most one tick of the 10 ms in which Linux counts CPU time. */
const IDLE_CPU_SECONDS = 0.015
/** The output is read only after this many idle samples, because reading it delays the turns of all engines. */
const IDLE_SAMPLE_COUNT = 3
const SILENCE_SECONDS_MAX = 60

/** The process of a running query. While it has a backlog, it is suspended except in its turns. */
export class TimedQuery {
  readonly #app: AppProcess
  readonly #client: Client
  readonly #topic: string
  /** The output has been checked up to these offsets. */
  #starts: readonly number[] = new Array(PARTITION_COUNT).fill(0)
  #ends = this.#starts

  constructor(app: AppProcess, client: Client, outputTopic: string) {
    this.#app = app
    this.#client = client
    this.#topic = outputTopic
  }

  suspend(): void {
    this.#signal('SIGSTOP')
  }

  /** Runs one turn for each `next`, until the output is complete. Returns the time used up to its last record. */
  async *turns(check: OutputCheck): AsyncGenerator<undefined, Times> {
    this.#app.requireAlive()
    const cpuBefore = await cpuSecondsOf(this.#app.pid)
    let [times, timesAtLastOutput, idleCount, isChecked] = [NO_TIMES, NO_TIMES, 0, false]
    let missing: string | undefined
    for (;;) {
      this.#signal('SIGCONT')
      for (let sample = 0; sample < SAMPLES_PER_TURN; sample++) {
        const { seconds, hasGrown } = await this.#watchOutput()
        const cpuSeconds = (await cpuSecondsOf(this.#app.pid)) - cpuBefore
        const isIdle = !hasGrown && cpuSeconds - times.cpuSeconds < IDLE_CPU_SECONDS
        times = {
          cpuSeconds,
          seconds: times.seconds + seconds,
          busySeconds: times.busySeconds + (isIdle ? 0 : seconds),
        }
        idleCount = isIdle ? idleCount + 1 : 0
        if (hasGrown) [timesAtLastOutput, isChecked] = [times, false]
      }
      this.suspend()
      const isOverdue = times.seconds - timesAtLastOutput.seconds > SILENCE_SECONDS_MAX
      if (!isChecked && (idleCount >= IDLE_SAMPLE_COUNT || isOverdue)) {
        isChecked = true
        missing = await this.#check(check)
        if (missing === undefined) break
      }
      if (isOverdue)
        throw new Error(`${this.#app.name} has stopped writing, but ${missing}:\n${lastLines(this.#app.output, 30)}`)
      yield
    }
    // A slower engine may need minutes more, in which this one's connections and heartbeats must not time out.
    this.#signal('SIGCONT')
    return timesAtLastOutput
  }

  #signal(signal: NodeJS.Signals): void {
    this.#app.requireAlive()
    process.kill(this.#app.pid, signal)
  }

  async #watchOutput(): Promise<{ seconds: number; hasGrown: boolean }> {
    const [startMs, before] = [performance.now(), this.#ends]
    await delay(SAMPLE_MS)
    this.#app.requireAlive()
    this.#ends = await this.#client.admin.partitions.offsetsAt(listPartitions(this.#topic), 'latest')
    const hasGrown = this.#ends.some((end, partition) => end > before[partition]!)
    return { seconds: (performance.now() - startMs) / 1000, hasGrown }
  }

  async #check(check: OutputCheck): Promise<string | undefined> {
    const output = { client: this.#client, topic: this.#topic, starts: this.#starts, ends: this.#ends }
    const missing = await check(output).catch((cause: Error) => {
      throw new Error(`${this.#app.name} wrote a wrong result: ${cause.message}`, { cause })
    })
    if (missing === undefined) this.#starts = output.ends
    return missing
  }
}

/** Advances the generators in rotation until all have ended, and returns their results. */
export async function takeTurns<T>(generators: readonly AsyncGenerator<undefined, T>[]): Promise<T[]> {
  const results = new Array<T>(generators.length)
  const unfinished = new Map(generators.entries())
  while (unfinished.size > 0) {
    for (const [index, generator] of unfinished) {
      const step = await generator.next()
      if (!step.done) continue
      results[index] = step.value
      unfinished.delete(index)
    }
  }
  return results
}
