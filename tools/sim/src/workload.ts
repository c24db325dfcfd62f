import type { LogLevel } from '@ottla/platform'
import type { LogLine } from '@ottla/platform/simulated'

export interface RunOptions {
  readonly logLevel?: LogLevel
  /** Called with the seed's plan before the run starts. */
  readonly onPlan?: (plan: unknown) => void
  /** Called with the nodes' logs after the run, whether it passed or failed. */
  readonly onLog?: (lines: readonly LogLine[]) => void
}

export interface RunReport {
  readonly seed: number
  /** A hash of the event trace. It is the same for every run of a seed with the same code. */
  readonly traceHash: string
  readonly eventCount: number
  readonly virtualMs: number
  readonly counts: Readonly<Record<string, number>>
  /** How often the run reached each named situation. `runSeed` adds this. */
  readonly situations?: Readonly<Record<string, number>>
}

/** A simulated load together with its invariant checks. */
export interface Workload {
  readonly name: string
  /** One line for `--help`. */
  readonly description: string
  /** Runs one seed. Rejects if a check fails. */
  run(seed: number, options?: RunOptions): Promise<RunReport>
}
