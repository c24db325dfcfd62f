import { errorNameOf } from '@ottla/protocol'
import { BrokerProcess, type BrokerProgram, type BrokerTarget } from '@ottla/rig'
import { ClientError } from './client-error.ts'
import { type ClientColumn, clientColumns } from './clients.ts'
import { type Ability, codecs, type ForeignClient, NotHere } from './foreign-client.ts'
import { stageSettings } from './records.ts'
import type { Scenario } from './scenario.ts'
import { type Company, isAble, Stage } from './stage.ts'

export interface Verdict {
  readonly verdict: 'pass' | 'fail' | 'not here'
  /** Whether the scenario was not tried because the client declares that it lacks a feature. */
  readonly isClientLimit?: boolean
  /** The reason why the scenario failed or was skipped. */
  readonly reason: string
}

export interface Cell extends Verdict {
  readonly scenario: string
  readonly client: string
  readonly ms: number
}

export interface ConformanceOptions {
  readonly columns: readonly ClientColumn[]
  readonly scenarios: readonly Scenario[]
  /** An existing broker, or a program that starts one. Only brokers started here can be stopped and killed. */
  readonly broker: BrokerTarget | BrokerProgram
  /** The number of clients tested in parallel. */
  readonly parallel: number
  /**
   * The clients that verify the tested client's results, in order of preference. Defaults to as many as are needed to
   * read all data.
   */
  readonly witnesses?: readonly string[]
  /** Decides whether to retry a failed scenario, given the number of attempts so far. */
  readonly isRetried?: (failed: Omit<Cell, 'ms'>, attempts: number) => boolean
  readonly onCell?: (cell: Cell) => void
}

/** This timeout only catches hangs, so it allows for a very slow machine. */
const scenarioWithinMs = 600_000

/** Runs every scenario with every client and reports each result as it arrives. */
export class Conformance {
  readonly #options: ConformanceOptions
  readonly #cells: Cell[] = []
  readonly #expected = new Map<string, (cell: Cell) => void>()

  constructor(options: ConformanceOptions) {
    this.#options = options
  }

  /** Waits for the result of one scenario with one client. */
  cell(scenario: string, client: string): Promise<Cell> {
    const known = this.#cells.find((cell) => cell.scenario === scenario && cell.client === client)
    if (known !== undefined) return Promise.resolve(known)
    return new Promise((resolve) => this.#expected.set(`${scenario} by ${client}`, resolve))
  }

  /** Runs all scenarios. Rejects only if no broker is available; test failures are reported in the results. */
  async run(): Promise<Cell[]> {
    const { columns, broker, parallel } = this.#options
    const shared = 'bootstrap' in broker ? broker : await BrokerProcess.launch(broker, { settings: stageSettings })
    try {
      const waiting = [...columns]
      const judgeColumns = async () => {
        for (let column = waiting.shift(); column !== undefined; column = waiting.shift()) {
          await this.#judgeColumn(column, shared)
        }
      }
      await Promise.all(Array.from({ length: parallel }, judgeColumns))
      return this.#cells
    } finally {
      if (shared instanceof BrokerProcess) await shared.dispose()
    }
  }

  async #judgeColumn(column: ClientColumn, shared: BrokerTarget): Promise<void> {
    const { scenarios } = this.#options
    let company: Company
    try {
      company = await gather(column, this.#options.witnesses)
    } catch (error) {
      for (const scenario of scenarios) this.#report(scenario, column, verdictOf(error), 0)
      return
    }
    for (const scenario of scenarios) {
      const startedAt = performance.now()
      let verdict: Verdict
      let attempts = 0
      const names = { scenario: scenario.name, client: column.name }
      do {
        verdict = await this.#judge(scenario, company, shared).catch(verdictOf)
        attempts += 1
      } while (verdict.verdict === 'fail' && this.#options.isRetried?.({ ...names, ...verdict }, attempts))
      this.#report(scenario, column, verdict, performance.now() - startedAt)
    }
    await leave(company)
  }

  async #judge(scenario: Scenario, company: Company, shared: BrokerTarget): Promise<Verdict> {
    const lacking = scenario.needs.map((need) => company.client.lacks(need)).find((reason) => reason !== undefined)
    if (lacking !== undefined) return { verdict: 'not here', reason: lacking, isClientLimit: true }
    const { broker } = this.#options
    const stage = new Stage(company, shared, 'bootstrap' in broker ? undefined : broker)
    try {
      await stage.open()
      await inTime(scenario.run(stage))
      return { verdict: 'pass', reason: '' }
    } catch (error) {
      const verdict = verdictOf(error)
      if (verdict.verdict !== 'fail' || stage.brokersSaid === '') return verdict
      return { ...verdict, reason: `${verdict.reason}\nits broker said:\n${stage.brokersSaid}` }
    } finally {
      await stage.leave()
    }
  }

  #report(scenario: Scenario, column: ClientColumn, verdict: Verdict, ms: number): void {
    const cell = { scenario: scenario.name, client: column.name, ...verdict, ms: Math.round(ms) }
    this.#cells.push(cell)
    this.#options.onCell?.(cell)
    this.#expected.get(`${cell.scenario} by ${cell.client}`)?.(cell)
  }
}

/**
 * Starts the client under test and the other clients that read back its records (its witnesses), each in its own
 * process.
 */
async function gather(column: ClientColumn, named?: readonly string[]): Promise<Company> {
  const start = (name: string) => clientColumns.find((candidate) => candidate.name === name)!.start()
  const client = await column.start()
  const administrator = await start('kafkajs')
  const witnesses: ForeignClient[] = []
  const names = named ?? ['confluent-kafka', 'kafka-python', 'kcat']
  for (const name of names.filter((candidate) => candidate !== column.name)) {
    // Add another client for reading back records only if the ones chosen so far cannot read every kind of record.
    if (
      named === undefined &&
      readingAbilities.every((ability) => witnesses.some((witness) => isAble(witness, [ability])))
    )
      break
    const witness = await start(name).catch((error: unknown) => {
      if (error instanceof NotHere) return undefined
      throw error
    })
    if (witness !== undefined) witnesses.push(witness)
  }
  return { client, administrator, witnesses }
}

const readingAbilities: readonly Ability[] = [
  'binary header',
  'read committed',
  ...codecs.map((codec): Ability => `codec ${codec}`),
]

async function leave({ client, administrator, witnesses }: Company): Promise<void> {
  await Promise.all([client, administrator, ...witnesses].map((one) => one.end()))
}

async function inTime(run: Promise<void>): Promise<void> {
  let timer: NodeJS.Timeout | undefined
  const tooLate = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`timed out after ${scenarioWithinMs / 1000} s`)), scenarioWithinMs)
  })
  try {
    await Promise.race([run, tooLate])
  } finally {
    clearTimeout(timer)
  }
}

function verdictOf(error: unknown): Verdict {
  if (!(error instanceof Error)) return { verdict: 'fail', reason: String(error) }
  if (error instanceof NotHere) return { verdict: 'not here', reason: error.message }
  // Include the scenario's file and line, which say more than the client's message.
  const place = /scenarios\/[\w-]+\.ts:\d+/.exec(error.stack ?? '')?.[0]
  const code = error instanceof ClientError && error.code !== null ? [errorNameOf(error.code)] : []
  const details = [...code, ...(place === undefined ? [] : [place])]
  return { verdict: 'fail', reason: details.length === 0 ? error.message : `${error.message} (${details.join(', ')})` }
}
