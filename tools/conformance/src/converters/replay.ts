import { inspect } from 'node:util'
import { converters, DataError, type SchemaAndValue } from '@ottla/connect'
import { avro, protobuf, RegistryClient } from '@ottla/serdes'
import { OwnRegistry } from '../registry/own-registry.ts'
import { FORMATS, type FormatCase, readCases, registerCase } from './cases.ts'
import { type Difference, findDifferences, type Step } from './difference.ts'
import { findRule } from './rules.ts'

export interface ReplayOptions {
  readonly isVerbose: boolean
  print(line: string): void
}

const classNames = {
  avro: 'io.confluent.connect.avro.AvroConverter',
  protobuf: 'io.confluent.connect.protobuf.ProtobufConverter',
  'json-schema': 'io.confluent.connect.json.JsonSchemaConverter',
}

/** The settings with which each converter preserves the most. */
const preserving = {
  avro: { 'enhanced.avro.schema.support': 'true' },
  protobuf: { 'enhanced.protobuf.schema.support': 'true', 'optional.for.nullables': 'true' },
  'json-schema': { 'use.optional.for.nonrequired': 'true', 'decimal.format': 'NUMERIC' },
}

const CONCURRENCY = 8

/** Replays the cases of a folder through the registry converters. Returns true if no case differs without a rule. */
export async function replayConverters(folder: string, { isVerbose, print }: ReplayOptions): Promise<boolean> {
  const cases = readCases(folder)
  const results = await replayAll(cases)
  const leftOut = new Map<string, string[]>()
  const different = new Set<FormatCase>()
  for (const one of cases) {
    const differences = results.get(one)!
    const rules = differences.map((difference) => findRule(one, difference))
    const unexplained = differences[rules.indexOf(undefined)]
    if (unexplained !== undefined) {
      different.add(one)
      print(`${one.format} ${one.id}: ${describe(unexplained)}`)
    } else if (rules[0] !== undefined) leftOut.set(rules[0], [...(leftOut.get(rules[0]) ?? []), one.id])
  }
  for (const [rule, ids] of leftOut) print(`${ids.length} left out: ${rule}${isVerbose ? `\n  ${ids.join(' ')}` : ''}`)
  const agreeing = cases.filter((one) => results.get(one)!.length === 0)
  for (const format of FORMATS) print(`${format}: ${agreeing.filter((one) => one.format === format).length} agree`)
  const applicable = agreeing.length + different.size
  print(`${agreeing.length} of ${applicable} cases agree, ${cases.length - applicable} left out by a rule`)
  return agreeing.length > 0 && different.size === 0
}

async function replayAll(cases: readonly FormatCase[]): Promise<Map<FormatCase, readonly Difference[]>> {
  const server = await OwnRegistry.launch()
  const registry = new RegistryClient({ urls: server.url, timeoutMs: 60_000 })
  const results = new Map<FormatCase, readonly Difference[]>()
  const queue = cases.entries()
  const work = async () => {
    for (const [index, one] of queue)
      results.set(one, await replayCase(one, { topic: `case-${index}`, url: server.url, registry }))
  }
  try {
    await Promise.all(Array.from({ length: CONCURRENCY }, work))
    return results
  } finally {
    registry.close()
    await server.dispose()
  }
}

interface Stage {
  readonly topic: string
  readonly url: string
  readonly registry: RegistryClient
}

/**
 * Reads a case into Connect's data model, and writes it back. Written with the original schema, it must be the same
 * value in the format. Written with the schema that the converter derives, it must be read back as the same data.
 * The default settings replace nulls and enums, so with them the copy only has to succeed.
 */
async function replayCase(one: FormatCase, { topic, url, registry }: Stage): Promise<readonly Difference[]> {
  const { id, bytes } = await registerCase(one, topic, registry)
  const plugin = converters.get(classNames[one.format])!
  const settings = { 'schema.registry.url': url, 'ignore.default.for.nullables': 'true', ...preserving[one.format] }
  const pinning = { 'auto.register.schemas': 'false', 'use.schema.id': String(id), 'id.compatibility.strict': 'false' }
  const [converter, pinned] = [plugin.create(settings), plugin.create({ ...settings, ...pinning })]
  const standard = plugin.create({ 'schema.registry.url': url })
  const isInvalid = one.valid === false || (one.error !== undefined && one.reader === undefined)
  try {
    let data: SchemaAndValue
    try {
      data = await converter.toConnectData(topic, bytes)
    } catch (error) {
      return isInvalid && error instanceof DataError ? [] : [{ step: 'read', path: [], error: error as Error }]
    }
    if (isInvalid) return [{ step: 'reject', path: [], expected: 'an error', actual: data.value }]
    const rewrite = async () => {
      const written = await pinned.fromConnectData(topic, data.schema, data.value)
      const decode = (record: Uint8Array | null) => decodeRecord(one, record, { topic, registry })
      return { expected: await decode(bytes), actual: await decode(written) }
    }
    const copy = async () => {
      const written = await converter.fromConnectData(`${topic}-copy`, data.schema, data.value)
      return { expected: data.value, actual: (await converter.toConnectData(`${topic}-copy`, written)).value }
    }
    const copyWithDefaults = async () => {
      const written = await standard.fromConnectData(`${topic}-standard`, data.schema, data.value)
      await standard.toConnectData(`${topic}-standard`, written)
      return {}
    }
    return [
      ...(await compare('rewrite', rewrite)),
      ...(await compare('copy', copy)),
      ...(await compare('copy with default settings', copyWithDefaults)),
    ]
  } finally {
    for (const each of [converter, pinned, standard]) each.close?.()
  }
}

async function compare(
  step: Step,
  run: () => Promise<Pick<Difference, 'expected' | 'actual'>>,
): Promise<readonly Difference[]> {
  try {
    const { expected, actual } = await run()
    return findDifferences(expected, actual).map((difference) => ({ step, ...difference }))
  } catch (error) {
    return [{ step, path: [], error: error as Error }]
  }
}

/** Decodes a record without Connect, so that two encodings of one value compare equal. A tombstone is null. */
async function decodeRecord(
  { format }: FormatCase,
  record: Uint8Array | null,
  { topic, registry }: Omit<Stage, 'url'>,
) {
  if (record === null) return null
  const bytes = Buffer.from(record)
  if (format === 'json-schema') return JSON.parse(bytes.toString('utf8', 5))
  const serde = format === 'avro' ? avro({ registry, longs: 'bigint' }) : protobuf({ registry })
  return serde.deserialize(bytes, { topic, part: 'value' }, [])
}

function describe({ step, path, error, expected, actual }: Difference): string {
  if (error !== undefined) return `${step} failed: ${error.message}`
  const show = (value: unknown) => inspect(value, { breakLength: Number.POSITIVE_INFINITY }).slice(0, 200)
  return `${step}: /${path.join('/')} is ${show(actual)} instead of ${show(expected)}`
}
