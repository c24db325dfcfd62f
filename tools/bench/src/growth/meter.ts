import { setTimeout as delay } from 'node:timers/promises'
import { type BrokerProcess, cpuSecondsOf, memoryOf } from '@ottla/rig'
import type { Column, Round } from '../report.ts'

export const growthColumns: readonly Column[] = [
  { measure: 'tookMs', title: 'took ms', digits: 0, better: 'less' },
  { measure: 'cpuMs', title: 'CPU ms', digits: 0, better: 'less' },
  { measure: 'residentMb', title: 'RSS MB', digits: 0, better: 'less' },
]

const IDLE_MS = 10_000

/** Reports each step's elapsed time, CPU time and resulting memory use for one broker. */
export class Meter {
  readonly broker: BrokerProcess
  readonly #subject: string
  readonly #onRound: (round: Round) => void

  constructor(broker: BrokerProcess, subject: string, onRound: (round: Round) => void) {
    this.broker = broker
    this.#subject = subject
    this.#onRound = onRound
  }

  async step(name: string, work: () => Promise<unknown>): Promise<void> {
    await this.#report(name, work, await cpuSecondsOf(this.broker.pid))
  }

  /** Measures the CPU time of ten idle seconds. */
  async idle(): Promise<void> {
    // Let the previous step's background work finish first.
    await delay(IDLE_MS / 2)
    const before = await cpuSecondsOf(this.broker.pid)
    await delay(IDLE_MS)
    await this.#tell('idle for 10 s', undefined, before)
  }

  /** Measures a restart, from the signal until `untilServed` resolves. CPU time covers only the new process. */
  async restart(ending: 'stop' | 'kill', untilServed: () => Promise<unknown>): Promise<void> {
    const restart = async () => {
      await this.broker[ending]()
      await this.broker.start()
      await untilServed()
    }
    await this.#report(ending === 'stop' ? 'stop and start' : 'kill -9 and start', restart, 0)
  }

  /** Measures a clean stop, from the signal until the process has exited. */
  async stop(): Promise<void> {
    const startedAt = performance.now()
    await this.broker.stop()
    const measures = { tookMs: performance.now() - startedAt }
    this.#onRound({ row: `${this.#subject}: a clean stop`, broker: this.broker.name, measures })
  }

  async #report(name: string, work: () => Promise<unknown>, cpuSecondsBefore: number): Promise<void> {
    const startedAt = performance.now()
    await work()
    await this.#tell(name, performance.now() - startedAt, cpuSecondsBefore)
  }

  async #tell(name: string, tookMs: number | undefined, cpuSecondsBefore: number): Promise<void> {
    const { pid, name: broker } = this.broker
    const cpuMs = 1000 * ((await cpuSecondsOf(pid)) - cpuSecondsBefore)
    const residentMb = (await memoryOf(pid)).residentBytes / 1024 / 1024
    this.#onRound({ row: `${this.#subject}: ${name}`, broker, measures: { tookMs, cpuMs, residentMb } })
  }
}
