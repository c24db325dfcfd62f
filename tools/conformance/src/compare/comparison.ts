import { type Difference, differencesOf } from './difference.ts'
import { knownReasonFor } from './known-differences.ts'
import type { Outcome, Step } from './outcome.ts'
import { Probe } from './probe.ts'
import type { Side } from './side.ts'

/** A sequence of related requests that is sent to every compared broker. */
export interface CompareCase {
  readonly name: string
  /** Broker settings for this case. Without them, it shares the default brokers. */
  readonly settings?: Readonly<Record<string, string>>
  /** The user to log in as, if the settings require authentication. */
  readonly user?: string
  run(probe: Probe): Promise<void>
}

export interface StepReport {
  readonly caseName: string
  readonly step: Step
  readonly judgeName: string
  readonly expected: Outcome | undefined
  readonly differences: readonly Difference[]
  /** The reason for the differences, if they are intentional. */
  readonly knownReason: string | undefined
  /**
   * The name of another broker that gave the same response as the broker under test, although the reference broker for
   * this request did not.
   */
  readonly agreesWith: string | undefined
}

/**
 * Runs test cases concurrently against the broker under test and the other brokers (`peers`), and compares the
 * responses to each request. The reference broker for a request, called its judge, is the first of `peers` that
 * supports the API version.
 */
export class Comparison {
  readonly #subject: Side
  readonly #peers: readonly Side[]
  readonly #runName: string

  constructor(options: { subject: Side; peers: readonly Side[]; runName: string }) {
    this.#subject = options.subject
    this.#peers = options.peers
    this.#runName = options.runName
  }

  async run(one: CompareCase, number: number): Promise<StepReport[]> {
    const prefix = `${this.#runName}-${number}`
    const sides = [this.#subject, ...this.#peers]
    const [own, ...others] = await Promise.all(sides.map((side) => stepsOf(one, side, prefix)))
    return own!.map((step) => this.#judge(one.name, step, others))
  }

  #judge(caseName: string, step: Step, others: readonly (readonly Step[])[]): StepReport {
    const found = others.map((steps) => steps.find(({ name }) => name === step.name)?.outcome)
    const serving = this.#peers.findIndex((peer) => step.version < 0 || peer.serves(step.apiKey, step.version))
    const judge = Math.max(0, serving)
    const expected = found[judge]
    const differences = compared(expected, step.outcome, others[judge]?.at(-1)?.outcome)
    const alike = found.findIndex((outcome, index) => index !== judge && compared(outcome, step.outcome).length === 0)
    return {
      caseName,
      step,
      judgeName: this.#peers[judge]!.name,
      expected,
      differences,
      knownReason: differences.length === 0 ? undefined : knownReasonFor(caseName, step, differences),
      agreesWith: differences.length === 0 ? undefined : this.#peers[alike]?.name,
    }
  }
}

async function stepsOf(one: CompareCase, side: Side, prefix: string): Promise<readonly Step[]> {
  const probe = new Probe(side, prefix)
  try {
    await one.run(probe)
  } catch (error) {
    probe.stuck(String(error instanceof Error ? error.message : error))
  } finally {
    probe.close()
  }
  return probe.steps
}

function compared(expected: Outcome | undefined, found: Outcome, lastExpected?: Outcome): Difference[] {
  if (expected === undefined) {
    const what = found.kind === 'stuck' ? `stuck: ${found.reason}` : found.kind
    const cause = lastExpected?.kind === 'stuck' ? `: ${lastExpected.reason}` : ''
    return [{ path: '', expected: `the step was not reached${cause}`, found: what }]
  }
  return differencesOf(expected, found)
}
