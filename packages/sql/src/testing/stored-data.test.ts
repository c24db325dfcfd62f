import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import {
  type CatalogChange,
  COMMAND_VERSION,
  CONNECTORS_VERSION,
  FLINK_VERSION,
  GATHER_VERSION,
  HISTORY_VERSION,
  REBUILD_VERSION,
  SLICES_VERSION,
  VIEW_VERSION,
  WIDER_VIEW_VERSION,
} from '../catalog/command.ts'
import type { Step } from '../catalog/query-plan.ts'
import type { BoundExpression } from '../expressions/bound.ts'
import { FunctionCatalog } from '../functions/catalog.ts'
import {
  type Phase,
  type QueryRecord,
  readJsonLines,
  replayCommands,
  StoredQuery,
  type StoredRecord,
} from './stored-data.ts'

// A failure here means that an upgrade would break running services. Fix the code, and do not record the data again.

const directoryOf = (version: number) => join(import.meta.dirname, `../../testdata/stored-v${version}`)

const VERSIONS = [
  COMMAND_VERSION,
  GATHER_VERSION,
  HISTORY_VERSION,
  FLINK_VERSION,
  SLICES_VERSION,
  REBUILD_VERSION,
  CONNECTORS_VERSION,
  VIEW_VERSION,
  WIDER_VIEW_VERSION,
]

describe.each(VERSIONS)('the data of version %i', (version) => {
  const directory = directoryOf(version)
  const queries = [...replayCommands(directory).catalog.queries.values()]
  const stored = readJsonLines<QueryRecord>(directory, 'records.jsonl')

  it('has the internal topics that a server created for it', async () => {
    const started = await Promise.all(queries.map((query) => StoredQuery.start(directory, query)))
    expect(started.flatMap(({ internalTopics }) => internalTopics).sort()).toEqual(
      readJsonLines(directory, 'topics.jsonl'),
    )
  })

  it.each(queries)('writes the same records with the plan of $id, also from its stored changelogs', async (query) => {
    const recordsOf = (phase: Phase) =>
      stored.filter((one) => one.queryId === query.id && one.phase === phase).map(({ record }) => record)
    const [before, after] = [recordsOf('before'), recordsOf('after')]
    expect(after).not.toEqual([])
    const fresh = await StoredQuery.start(directory, query)
    expect(await fresh.process('before')).toEqual(before)
    const isResult = ([topic]: StoredRecord) => topic === query.plan.target.topic
    expect((await fresh.process('after')).filter(isResult)).toEqual(after.filter(isResult))
    const restored = await StoredQuery.start(directory, query)
    await restored.restore(before)
    expect(await restored.process('after')).toEqual(after)
  })
})

it('applies the stored form of a swap, which is the only command of version 2', () => {
  const { catalog } = replayCommands(directoryOf(1))
  const [a, b] = [...catalog.sources.values()].filter(({ type }) => type === 'TABLE')
  const stored = `{"version":2,"statement":"","change":{"kind":"swapSources","names":["${a!.name}","${b!.name}"]}}`
  expect(catalog.apply(JSON.parse(stored)).requireSource(a!.name).topic).toBe(b!.topic)
})

it('applies the stored form of the phases of a rebuild', () => {
  const { catalog } = replayCommands(directoryOf(1))
  const [oldId, id = ''] = catalog.queries.keys()
  const advance = (rest: string) =>
    JSON.parse(`{"version":9,"statement":"","change":{"kind":"advanceRebuild","id":"${id}"${rest}}}`)
  const draining = catalog.apply(advance(`,"rebuild":{"phase":"draining","replacedId":"${oldId}"}`))
  expect(draining.queries.get(id)!.rebuild).toEqual({ phase: 'draining', replacedId: oldId })
  expect(draining.apply(advance('')).queries.get(id)!.rebuild).toBeUndefined()
})

it('has stored commands with every kind of change, step and expression, and with every aggregate', () => {
  // biome-ignore format: The table is easier to read with several entries on a line.
  const kinds: Record<Exclude<(CatalogChange | Step | BoundExpression)['kind'], 'swapSources' | 'advanceRebuild'>, 1> = {
    putSource: 1, putQuery: 1, dropSource: 1, putType: 1, dropType: 1, controlQueries: 1, putView: 1, dropView: 1,
    source: 1, read: 1, filter: 1, project: 1, flatten: 1, rekey: 1, repartition: 1, toStream: 1, toTable: 1,
    aggregate: 1, join: 1, union: 1, deduplicate: 1, rank: 1, materialize: 1, gather: 1,
    stamp: 1, sort: 1, close: 1, over: 1, firstSeen: 1, regularJoin: 1, upsert: 1, retract: 1, toChangelog: 1, copy: 1,
    oneRow: 1, window: 1,
    slot: 1, literal: 1, unit: 1, variable: 1, lambda: 1, field: 1, subscript: 1, negate: 1, not: 1, isNull: 1, cast: 1,
    convert: 1, arithmetic: 1, comparison: 1, logical: 1, between: 1, in: 1, like: 1, case: 1, array: 1, map: 1,
    struct: 1, call: 1,
  }
  const aggregates = new FunctionCatalog().list().filter(({ kind }) => kind === 'aggregate')
  const wanted = [
    ...Object.keys(kinds).map((kind) => `"kind":"${kind}"`),
    ...aggregates.map(({ name }) => `"name":"${name}"`),
  ]
  const text = JSON.stringify(VERSIONS.map((version) => readJsonLines(directoryOf(version), 'commands.jsonl')))
  expect(wanted.filter((part) => !text.includes(part))).toEqual([])
})
