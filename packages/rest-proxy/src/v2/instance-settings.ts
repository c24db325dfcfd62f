import { z } from 'zod'
import { count, flag, name } from '../routing/input.ts'
import type { Services } from '../services.ts'
import type { InstanceSettings } from './consumer-instance.ts'
import { formats } from './formats.ts'
import { recordTextFor } from './record-text.ts'

/** The longest wait of one request for records. */
export const WAIT_MAX_MS = 60_000

const FETCH_BYTES = 4 * 1024 * 1024

const format = z
  .enum([...formats, ...formats.map((one) => one.toUpperCase())])
  .transform((one) => one.toLowerCase() as (typeof formats)[number])

export const instanceRequest = z
  .strictObject({
    name: name.max(255).nullish(),
    id: name.max(255).nullish().describe('A legacy alias of name'),
    format: format.nullish(),
    readable: flag
      .nullish()
      .describe('Avro with decimals as numbers, times in ISO 8601, and nullable values without a wrapper'),
    'auto.offset.reset': z.string().nullish(),
    'auto.commit.enable': flag.nullish(),
    'enable.auto.commit': flag.nullish(),
    'isolation.level': z.enum(['read_committed', 'read_uncommitted']).nullish(),
    'fetch.min.bytes': z.union([count, z.literal([-1, '-1']).transform(() => null)]).nullish(),
    'consumer.request.timeout.ms': count.nullish(),
  })
  .nullish()

const oldResetNames = new Map([
  ['smallest', 'earliest'],
  ['largest', 'latest'],
])

/** Builds a consumer instance's settings. The caller's settings override the operator's defaults. */
export function instanceSettingsOf(
  group: string,
  given: NonNullable<z.output<typeof instanceRequest>>,
  { instances: { defaults }, schemas, limits }: Services,
): InstanceSettings {
  const format = given.format ?? 'binary'
  if (format === 'avro' || format === 'protobuf' || format === 'jsonschema') schemas.requireRegistry()
  const reset = given['auto.offset.reset']?.toLowerCase()
  const own = {
    'auto.offset.reset': oldResetNames.get(reset ?? '') ?? reset,
    'isolation.level': given['isolation.level'],
    'fetch.min.bytes': given['fetch.min.bytes'],
  }
  return {
    format,
    recordText: recordTextFor(format, schemas.reader, given.readable ?? false),
    isAutoCommit:
      given['auto.commit.enable'] ?? given['enable.auto.commit'] ?? String(defaults['enable.auto.commit']) !== 'false',
    autoCommitMs: Number(defaults['auto.commit.interval.ms'] ?? 5_000),
    timeoutMs: given['consumer.request.timeout.ms'] ?? 1_000,
    consumer: {
      'auto.offset.reset': 'latest',
      'fetch.max.bytes': FETCH_BYTES,
      'max.poll.records': 2_000,
      // Longer than the idle timeout of a consumer instance, so that the proxy closes an idle instance before it is
      // removed from its group.
      'max.poll.interval.ms': limits.instanceIdleMs + WAIT_MAX_MS,
      ...defaults,
      ...Object.fromEntries(Object.entries(own).filter(([, value]) => value !== undefined && value !== null)),
      'group.id': group,
    },
  }
}
