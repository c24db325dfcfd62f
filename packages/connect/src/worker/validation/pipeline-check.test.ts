import { World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { z } from 'zod'
import type { DataNeeds } from '../../define/connector.ts'
import { defineSink, defineSource } from '../../define/define.ts'
import { textConverters } from '../../testing/simulated-connect.ts'
import { type WorkerParts, workerBase } from '../worker-parts.ts'
import { validateConnector } from './validation.ts'

const common = {
  version: '1',
  settings: { takes: z.string().optional().describe('The values.') },
  needs: ({ takes }: { takes: string | undefined }) =>
    takes ? ({ value: takes, user: 'It' } as DataNeeds) : undefined,
}
const plugins = [
  defineSink({ ...common, name: 'Out', start: () => ({ put: () => {} }) }),
  defineSource({ ...common, name: 'In', start: () => ({ poll: async () => [] }) }),
]

function validate(settings: Record<string, string>, isStrict = true) {
  const parts = workerBase({ properties: textConverters, plugins }, new World(1).node('worker').platform)
  const base = 'connector.class' in settings ? {} : { 'connector.class': 'Out', topics: 't' }
  return validateConnector(parts as WorkerParts, { name: 'c', ...base, ...settings }, isStrict)
}

const schemaless = { 'value.converter': 'JsonConverter', 'value.converter.schemas.enable': 'false' }
const source = { 'connector.class': 'In', takes: 'struct' }
const transform = (type: string) => ({ transforms: 't', 'transforms.t.type': type, 'transforms.t.field': 'a' })

test.each<[Record<string, string>, RegExp | undefined]>([
  [{ takes: 'fields' }, /It needs a value with fields, but value.converter is StringConverter/],
  [{ takes: 'schema' }, undefined],
  [{ takes: 'bytes' }, /Use ByteArrayConverter/],
  [{ takes: 'struct', ...transform('HoistField$Value') }, undefined],
  [{ takes: 'struct', ...transform('HoistField$Key') }, /needs a value with fields/],
  [{ takes: 'struct', ...schemaless }, /It needs a schema, but value.converter.schemas.enable is false/],
  [{ takes: 'struct', ...schemaless, ...transform('HoistField$Value') }, /needs a schema/],
  [{ takes: 'struct', ...schemaless, 'value.converter.schema.content': '{"type":"struct","fields":[]}' }, undefined],
  [{ takes: 'fields', ...schemaless }, undefined],
  [transform('ExtractField$Value'), /transforms.t.type needs a value with fields/],
  [{ ...transform('HoistField$Key'), 'transforms.t.predicate': 'p' }, /has to be one of the names in predicates/],
  [transform('ExtractField'), /Did you mean .*ExtractField\$Value.*connect\/java.md/],
  [source, undefined],
  [{ ...source, 'value.converter': 'ByteArrayConverter' }, /writes structs/],
  [{ ...source, 'value.converter': 'ByteArrayConverter', ...transform('ExtractField$Value') }, undefined],
  [{ ...source, 'topic.creation.default.partitions': '1' }, /replication.factor has to be set/],
])('finds out whether %j fails for every record', async (settings, problem) => {
  const errors = (await validate(settings)).configs.flatMap(({ value }) => value.errors)
  expect(errors).toEqual(problem ? [expect.stringMatching(problem)] : [])
})

test('only warns for a config that has run before', async () => {
  expect(await validate({ takes: 'fields' }, false)).toMatchObject({
    error_count: 0,
    warnings: [{ failsRecords: true }],
  })
})

test('names a built-in equivalent of a missing class', () => {
  expect(() => validate({ 'connector.class': 'io.aiven.connect.jdbc.JdbcSinkConnector' })).toThrow(
    /nearest equivalent is io.confluent.connect.jdbc.JdbcSinkConnector/,
  )
})
