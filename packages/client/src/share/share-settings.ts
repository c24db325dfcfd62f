import type { DefaultsTables } from '@ottla/platform/internal/defaults'
import { isWithoutEffect } from '../config/client-settings.ts'
import { type ConfigOf, camelCase, parseSettings } from '../config/parse-settings.ts'
import { choice, flag, optionalText, plainText, whole } from '../config/setting.ts'
import { consumerDefaults, consumerSettings } from '../consumer/consumer-settings.ts'
import { ClientError } from '../errors.ts'

const INT32_MAX = 0x7fff_ffff

/**
 * The share consumer's settings. Names and defaults are Kafka's, except `share.auto.renew` and `share.prefetch`,
 * which the Java client lacks.
 */
export const shareConsumerSettings = {
  'group.id': optionalText('The share group to join. Required.'),
  'share.acknowledgement.mode': choice(
    ['implicit', 'explicit'],
    'implicit',
    'Accept a record when the application requests the next one (implicit), or only when it calls `accept` (explicit).',
  ),
  'share.acquire.mode': choice(
    ['batch_optimized', 'record_limit'],
    'batch_optimized',
    'Acquire whole record batches, which may exceed `max.poll.records`, or respect that limit (Kafka 4.2 and later).',
  ),
  'share.auto.renew': flag(true, 'Renew the locks of unacknowledged records, for up to `max.poll.interval.ms`.'),
  'share.prefetch': flag(
    true,
    'Let `run` with `eachRecord` acquire more records than it has free slots. That is faster for very short jobs.',
  ),
  'max.poll.records': whole(500, { min: 1, max: INT32_MAX }, 'Acquire this many records from a broker at a time.'),
  'max.poll.interval.ms': whole(
    300_000,
    { min: 1, max: INT32_MAX },
    'Release all records and leave the group if the application makes no progress for this long.',
  ),
  'fetch.min.bytes': consumerSettings['fetch.min.bytes'],
  'fetch.max.bytes': whole(52_428_800, { min: 0, max: INT32_MAX }, 'The maximum bytes per fetch response.'),
  'fetch.max.wait.ms': consumerSettings['fetch.max.wait.ms'],
  'check.crcs': consumerSettings['check.crcs'],
  'client.rack': plainText('', 'The rack of this member, which is sent to the assignor of the group.'),
  'allow.auto.create.topics': consumerSettings['allow.auto.create.topics'],
} as const

export const shareConsumerDefaults: DefaultsTables = {
  'safe-v2': {
    'share.prefetch': {
      value: false,
      risk: 'A job can wait in a busy worker while another is idle, and a crash costs it an attempt although it has not started.',
    },
    'allow.auto.create.topics': {
      value: false,
      risk: 'A worker with a misspelled topic creates it, and reports that it works.',
    },
    strictSchemas: consumerDefaults['safe-v2']!.strictSchemas!,
  },
}

export type ShareConfig = ConfigOf<typeof shareConsumerSettings> & { readonly groupId: string }

/**
 * Maps settings of ordinary consumers to their share group equivalents, which are set on the broker for all members.
 */
const groupSettings = {
  'auto.offset.reset': 'share.auto.offset.reset',
  'isolation.level': 'share.isolation.level',
  'session.timeout.ms': 'share.session.timeout.ms',
  'heartbeat.interval.ms': 'share.heartbeat.interval.ms',
}

/** Parses a share consumer's options. Throws a `ClientError` if they are invalid. */
export function shareConfigOf(options: object, others: readonly string[]): ShareConfig {
  const given = Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : [name]))
  for (const [name, ofGroup] of Object.entries(groupSettings)) {
    const option = given.find((one) => [name, ofGroup].map(camelCase).includes(camelCase(one)))
    if (option === undefined) continue
    const advice = `set ${ofGroup} on the group, with admin.configs.alter or \`ottla configs\``
    throw new ClientError('invalid-config', `${option} is not a share consumer setting: ${advice}`)
  }
  const config = parseSettings(shareConsumerSettings, options, {
    owner: 'share consumer',
    others,
    withoutEffect: isWithoutEffect,
  })
  const { groupId } = config
  if (groupId === undefined) throw new ClientError('invalid-config', 'a share consumer needs a groupId')
  return { ...config, groupId }
}
