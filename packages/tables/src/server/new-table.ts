/** Turns a request for a table into the settings of its connector. */
import { isUtf8 } from 'node:buffer'
import type { Client } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import { bufferOf } from '@ottla/platform'
import { z } from 'zod'
import type { StringMap } from '../format/metadata.ts'
import { PermanentError } from '../format/permanent-error.ts'
import { defaultTableOf } from '../sink/sink-config.ts'

const CONVERTERS = {
  auto: { 'value.converter': 'DetectingConverter' },
  json: { 'value.converter': 'DetectingConverter', 'value.converter.schemas.enable': 'false' },
  string: { 'value.converter': 'org.apache.kafka.connect.storage.StringConverter' },
  bytes: { 'value.converter': 'org.apache.kafka.connect.converters.ByteArrayConverter' },
}

/** These would make the connector write another table than the one whose permissions were checked. */
const RESERVED = /^(name$|connector\.class$|topics(\.regex)?$|iceberg\.(tables$|tables\.dynamic-enabled$))/

export const newTable = z.strictObject({
  topic: z.string().regex(/^(?!\.\.?$)[\w.-]{1,249}$/, 'must be one name of up to 249 letters, digits, dots, _ and -'),
  name: z
    .string()
    .max(200)
    .regex(/^[\w-]+(\.[\w-]+)*$/, 'may have letters, digits, _ and -, with a dot after the namespace')
    .optional(),
  format: z.enum(['auto', 'json', 'string', 'bytes']).default('auto'),
  mode: z.enum(['auto', 'append', 'upsert']).optional(),
  partitionBy: z.string().optional(),
  intervalMs: z.int().positive().optional(),
  onError: z.enum(['stop', 'table']).optional(),
  tasks: z.int().positive().optional(),
  settings: z.record(z.string(), z.string()).default({}),
})

export type NewTableRequest = z.output<typeof newTable>

/** Rejects a setting for all tables that each table would replace. */
export function checkDefaults(defaults: StringMap): void {
  const reserved = Object.keys(defaults).find((setting) => RESERVED.test(setting))
  if (reserved !== undefined) throw new PermanentError(`${reserved} cannot be set for all tables`)
}

export async function buildConnectorSettings(
  request: NewTableRequest,
  defaults: StringMap,
  client: Client,
): Promise<StringMap> {
  const { topic, name, format, settings } = request
  const reserved = Object.keys(settings).find(
    (setting) => RESERVED.test(setting) || setting.startsWith('iceberg.catalog'),
  )
  if (reserved !== undefined)
    throw new HttpError(400, `${reserved} cannot be set for one table; create a connector for that`)
  const chosen = Object.entries({
    'tables.mode': request.mode,
    'tables.on.error': request.onError,
    'tasks.max': request.tasks,
    'iceberg.tables.default-partition-by': request.partitionBy,
    'iceberg.control.commit.interval-ms': request.intervalMs,
  }).flatMap(([setting, value]) => (value === undefined ? [] : [[setting, String(value)]]))
  return {
    'key.converter': CONVERTERS.auto['value.converter'],
    'header.converter': CONVERTERS.bytes['value.converter'],
    ...(format === 'auto' && CONVERTERS[await detectFormat(client, topic)]),
    ...defaults,
    ...(format !== 'auto' && CONVERTERS[format]),
    ...settings,
    ...Object.fromEntries(chosen),
    'connector.class': 'IcebergSink',
    topics: topic,
    'iceberg.tables': name === undefined ? defaultTableOf(topic) : name.includes('.') ? name : `default.${name}`,
  }
}

const SAMPLE_RECORDS = 20

/** Chooses strings or bytes only if most of the first values have no structure, so that one bad record does not decide. */
async function detectFormat(client: Client, topic: string): Promise<keyof typeof CONVERTERS> {
  const [described] = await client.admin.topics.describe([topic])
  const values: Buffer[] = []
  for (
    let partition = 0;
    !described!.error && partition < described!.partitions.length && values.length < SAMPLE_RECORDS;
    partition += 1
  ) {
    for await (const { value, headers } of client.read({ topic, partition, from: 'earliest', until: 'end' })) {
      if (headers.some(({ key }) => key === '__value_schema_id')) return 'auto'
      if (value !== null && values.push(bufferOf(value)) === SAMPLE_RECORDS) break
    }
  }
  const isStructured = (value: Buffer) =>
    (value[0] === 0 && value.length >= 5) || (isUtf8(value) && /^\s*\{/.test(value.toString()))
  if (2 * values.filter(isStructured).length >= values.length) return 'auto'
  return values.every((value) => isUtf8(value)) ? 'string' : 'bytes'
}
