import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import type { Client } from '@ottla/client'
import { until } from '../cluster/topic.ts'
import { FlinkWindows } from './flink-windows.ts'
import { SyncedTable } from './synced-table.ts'

interface PipelinesOptions {
  readonly client: Client
  readonly bootstrap: string
  readonly folder: string
  readonly say: (line: string) => void
}

const ROUND_MS = 500

/** A sync and a query of Flink's dialect, with their load. Releases before 0.5.0 have neither. */
export class Pipelines {
  readonly windows: FlinkWindows
  readonly #table: SyncedTable
  readonly #options: PipelinesOptions
  #load: Promise<void> | undefined
  #loadError: unknown
  #isStopped = false

  static async launch(options: PipelinesOptions): Promise<Pipelines> {
    return new Pipelines(await SyncedTable.launch(), options)
  }

  private constructor(table: SyncedTable, options: PipelinesOptions) {
    this.#table = table
    this.#options = options
    this.windows = new FlinkWindows(options.client, options)
  }

  async start(file: string, sqlProgram: string, workerId: string): Promise<void> {
    await this.#table.create(file, this.#options.bootstrap, workerId)
    await this.windows.start(sqlProgram)
    this.#load = this.#write().catch((error: unknown) => {
      this.#loadError = error
    })
  }

  /** Waits until newer input has passed through both. */
  async untilProgress(): Promise<void> {
    for (const [name, pipeline] of Object.entries({ sync: this.#table, query: this.windows })) {
      const round = pipeline.roundCount + 1
      await until(`the ${name} delivers round ${round}`, () => {
        assert.ifError(this.#loadError)
        return pipeline.hasDelivered(round)
      })
    }
  }

  async finish(): Promise<void> {
    await this.#stopLoad()
    assert.ifError(this.#loadError)
    await until('the copy equals its source', () => this.#table.isComplete())
    await this.#table.checkReadOnce(this.#options.client)
    this.#options.say(`sync: the copy equals its source after ${this.#table.roundCount} rounds, without a second read`)
  }

  async dispose(): Promise<void> {
    await this.#stopLoad()
    await Promise.all([this.windows.kill(), this.#table.stop()])
  }

  async #write(): Promise<void> {
    while (!this.#isStopped) await Promise.all([this.#table.writeRound(), this.windows.writeRound(), delay(ROUND_MS)])
  }

  async #stopLoad(): Promise<void> {
    this.#isStopped = true
    await this.#load
  }
}
