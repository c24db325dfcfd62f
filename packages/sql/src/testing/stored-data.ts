import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createMemoryRegistry } from '@ottla/schema-registry/memory'
import { TopologyTestDriver, type WrittenRecord } from '@ottla/streams/testing'
import type { PersistentQuery } from '../catalog/command.ts'
import { recordPartOf } from '../catalog/source.ts'
import { registerRecordPart } from '../formats/registry-schemas.ts'
import { FunctionCatalog } from '../functions/catalog.ts'
import { buildPersistentTopology } from '../run/streams/topologies.ts'
import { CommandState, type LogEntry } from '../server/commands/command-state.ts'
import { applicationIdOf, inputTopicsOf } from '../server/queries/query-application.ts'
import { SqlSettings } from '../server/settings/sql-settings.ts'

/** The records of the phase `before` are processed before an upgrade, and those of `after` with the restored state. */
export type Phase = 'before' | 'after'

interface InputRecord {
  readonly phase: Phase
  readonly topic: string
  readonly key: string | null
  readonly value: string | null
  readonly timestamp: number
  readonly headers?: Readonly<Record<string, string>>
}

/** A record that a query wrote. Binary data is `0x` and hex digits, and a topic lacks the query's application id. */
export type StoredRecord = readonly [topic: string, key: string | null, value: string | null, timestamp: number]

export interface QueryRecord {
  readonly queryId: string
  readonly phase: Phase
  readonly record: StoredRecord
}

export function readJsonLines<T>(directory: string, name: string): T[] {
  const lines = readFileSync(join(directory, name), 'utf8').trimEnd().split('\n')
  return lines.map((line) => JSON.parse(line))
}

/** Applies a dump of a command topic, as a server does at its start. */
export function replayCommands(directory: string): CommandState {
  const state = new CommandState()
  for (const { offset, value } of readJsonLines<{ offset: number; value: LogEntry }>(directory, 'commands.jsonl'))
    state.apply(value, offset)
  return state
}

/** Runs a stored plan on the input of a `testdata/stored-v*` directory. It uses neither the parser nor the planner. */
export class StoredQuery {
  /** The names of the changelogs and repartition topics. */
  readonly internalTopics: readonly string[]
  readonly #driver: TopologyTestDriver
  readonly #input: readonly InputRecord[]
  readonly #prefix: string

  static async start(directory: string, query: PersistentQuery): Promise<StoredQuery> {
    const registry = createMemoryRegistry()
    const { target } = query.plan
    await registerRecordPart(registry, target.topic, recordPartOf(target, 'value'), { replaces: true })
    return new StoredQuery(directory, query, registry)
  }

  private constructor(directory: string, query: PersistentQuery, registry: ReturnType<typeof createMemoryRegistry>) {
    const { topology } = buildPersistentTopology(query, {
      registry,
      functions: new FunctionCatalog(),
      settings: query.settings,
      now: () => 0,
      random: Math.random,
      // The input has nulls that some expressions report. The results show how they were handled.
      onError: () => {},
    })
    const applicationId = applicationIdOf(SqlSettings.parse([]), query.id)
    const changelogs = [...topology.stores]
      .filter(([, { builder, sourceTopic }]) => builder.changelog && !sourceTopic)
      .map(([store]) => `${store}-changelog`)
    const topics = inputTopicsOf(query)
    this.#prefix = `${applicationId}-`
    this.internalTopics = [...topology.internalTopics.keys(), ...changelogs].map((name) => this.#prefix + name)
    this.#driver = new TopologyTestDriver(topology, { applicationId, cacheMaxBytes: 0, startMs: 0 })
    this.#input = readJsonLines<InputRecord>(directory, 'input.jsonl').filter(({ topic }) => topics.includes(topic))
  }

  /** Processes the input of a phase, and returns the records written to all topics. */
  async process(phase: Phase): Promise<StoredRecord[]> {
    const start = this.#driver.written.length
    for (const { topic, key, value, timestamp, headers = {} } of this.#input.filter((record) => record.phase === phase))
      await this.#driver.pipe({
        topic,
        key: toBytes(key),
        value: toBytes(value),
        timestamp,
        headers: Object.entries(headers).map(([name, text]) => ({ key: name, value: toBytes(text) })),
      })
    return this.#driver.written
      .slice(start)
      .map(({ topic, key, value, timestamp = 0 }) => [
        topic.replace(this.#prefix, ''),
        toText(key),
        toText(value),
        timestamp,
      ])
  }

  /** Fills the stores from the changelog records among `records`. The driver restores from the records that it has written itself. */
  async restore(records: readonly StoredRecord[]): Promise<void> {
    const written = this.#driver.written as WrittenRecord[]
    for (const [topic, key, value, timestamp] of records) {
      const bytes = { key: toBytes(key), value: toBytes(value), headers: [] }
      written.push({ ...bytes, topic: this.#prefix + topic, timestamp, partition: 0, index: written.length })
    }
    await this.#driver.restart()
  }
}

function toBytes(text: string | null): Uint8Array | null {
  return text === null ? null : text.startsWith('0x') ? Buffer.from(text.slice(2), 'hex') : Buffer.from(text)
}

function toText(bytes: Uint8Array | null): string | null {
  if (bytes === null) return null
  const text = Buffer.from(bytes).toString('latin1')
  return /^(?!0x)[ -~]*$/.test(text) ? text : `0x${Buffer.from(bytes).toString('hex')}`
}
