/**
 * The settings that every connector has in addition to its own. Groups, order and display names match Kafka's, which
 * consoles rely on.
 */
import { atLeast, notEmpty, oneOf } from '../config/checks.ts'
import type { ConfigDef, ConfigKey, ConfigOf } from '../config/config-def.ts'
import type { SinkPlugin, SourcePlugin } from '../define/connector.ts'
import { TASK_COUNT_MAX } from '../storage/config-record.ts'
import { optional, required } from './setting.ts'

/** Limits connector names, which the group protocol and transactional IDs carry in strings of at most 32,767 bytes. */
const NAME_LENGTH_MAX = 1_000

function inGroup(group: string, importance: ConfigKey['importance']) {
  return (orderInGroup: number, displayName: string, width: ConfigKey['width'] & string = 'SHORT') => ({
    group,
    importance,
    orderInGroup,
    displayName,
    width,
  })
}
const main = inGroup('Common', 'HIGH')
const minor = inGroup('Common', 'LOW')
const errors = inGroup('Error Handling', 'MEDIUM')
const exactlyOnce = inGroup('Exactly Once Support', 'MEDIUM')

const VERSION_DOC = 'The version that the plug-in must have, or a range such as `[1.0,2.0)`.'

function checkName(name: string): string | undefined {
  if (name.length > NAME_LENGTH_MAX) return `it must not be longer than ${NAME_LENGTH_MAX} characters`
  return /[\p{Cc}\p{Cs}]/u.test(name) ? 'it must not contain control characters' : notEmpty(name)
}

function checkTaskCount(count: number): string | undefined {
  return count > TASK_COUNT_MAX ? `it has to be ${TASK_COUNT_MAX} or less` : atLeast(1)(count)
}

function distinct(aliases: readonly string[]): string | undefined {
  return new Set(aliases).size < aliases.length ? 'it must not repeat a name' : undefined
}

export const commonSettings = {
  name: required('STRING', 'The name of the connector, unique in its cluster.', {
    ...main(1, 'Connector name', 'MEDIUM'),
    check: checkName,
  }),
  'connector.class': required(
    'STRING',
    "The connector's class name or short name.",
    main(2, 'Connector class', 'LONG'),
  ),
  'connector.plugin.version': optional('STRING', null, VERSION_DOC, {
    ...main(3, 'Connector version', 'MEDIUM'),
    importance: 'MEDIUM',
  }),
  'tasks.max': optional('INT', 1, 'The maximum number of tasks for the connector.', {
    ...main(4, 'Tasks max'),
    check: checkTaskCount,
  }),
  'tasks.max.enforce': optional(
    'BOOLEAN',
    true,
    'Whether to fail a connector that generates more tasks than tasks.max.',
    minor(5, 'Enforce tasks max'),
  ),
  'key.converter': optional(
    'CLASS',
    null,
    "The converter for keys. It overrides the worker's.",
    minor(6, 'Key converter class'),
  ),
  'key.converter.plugin.version': optional('STRING', null, VERSION_DOC, minor(7, 'Key converter version')),
  'value.converter': optional(
    'CLASS',
    null,
    "The converter for values. It overrides the worker's.",
    minor(8, 'Value converter class'),
  ),
  'value.converter.plugin.version': optional('STRING', null, VERSION_DOC, minor(9, 'Value converter version')),
  'header.converter': optional(
    'CLASS',
    null,
    "The converter for headers. It overrides the worker's.",
    minor(10, 'Header converter class'),
  ),
  'header.converter.plugin.version': optional('STRING', null, VERSION_DOC, minor(11, 'Header converter version')),
  transforms: optional('LIST', [], 'The aliases of the transforms to apply, in order.', {
    ...minor(12, 'Transforms', 'LONG'),
    group: 'Transforms',
    check: distinct,
  }),
  predicates: optional('LIST', [], 'The aliases of the predicates that transforms use.', {
    ...minor(13, 'Predicates', 'LONG'),
    group: 'Predicates',
    check: distinct,
  }),
  'config.action.reload': optional(
    'STRING',
    'restart',
    'Has no effect, because the values of the built-in config providers do not expire.',
    { ...minor(14, 'Reload Action', 'MEDIUM'), ...oneOf('none', 'restart') },
  ),
  'errors.retry.timeout': optional(
    'LONG',
    0,
    'How long to retry a failed converter or transform, in milliseconds. -1 means no limit. If it is not set, a task waits for the end of an outage.',
    errors(1, 'Retry Timeout for Errors', 'MEDIUM'),
  ),
  'errors.retry.delay.max.ms': optional(
    'LONG',
    60_000,
    'The longest wait between two retries.',
    errors(2, 'Maximum Delay Between Retries for Errors', 'MEDIUM'),
  ),
  'errors.tolerance': optional('STRING', 'none', 'Whether a failed record fails its task (none) or is skipped (all).', {
    ...errors(3, 'Error Tolerance'),
    ...oneOf('none', 'all'),
  }),
  'errors.log.enable': optional('BOOLEAN', false, 'Whether to log each failed record.', errors(4, 'Log Errors')),
  'errors.log.include.messages': optional(
    'BOOLEAN',
    false,
    'Whether the log entry identifies the failed record.',
    errors(5, 'Log Error Details'),
  ),
}

export const sinkSettings = {
  topics: optional('LIST', [], 'The topics to read.', main(4, 'Topics', 'LONG')),
  'topics.regex': optional(
    'STRING',
    '',
    'A regular expression for the topics to read, instead of `topics`.',
    main(4, 'Topics regex', 'LONG'),
  ),
  'errors.deadletterqueue.topic.name': optional(
    'STRING',
    '',
    'The dead letter queue topic for failed records.',
    errors(6, 'Dead Letter Queue Topic Name', 'MEDIUM'),
  ),
  'errors.deadletterqueue.topic.replication.factor': optional(
    'SHORT',
    3,
    'The replication factor of the dead letter queue topic, if the task creates it. The default is capped at the number of brokers.',
    errors(7, 'Dead Letter Queue Topic Replication Factor', 'MEDIUM'),
  ),
  'errors.deadletterqueue.context.headers.enable': optional(
    'BOOLEAN',
    false,
    'Whether to add headers that describe the error to dead letter records.',
    errors(8, 'Enable Error Context Headers', 'MEDIUM'),
  ),
}

export const sourceSettings = {
  'topic.creation.groups': optional(
    'LIST',
    [],
    'The names of the topic creation groups, each of which has its own topic settings.',
    {
      ...minor(1, 'Topic Creation Groups', 'LONG'),
      group: 'Topic Creation',
      check: distinct,
    },
  ),
  'exactly.once.support': optional(
    'STRING',
    'requested',
    'With `required`, the connector is rejected unless it can deliver exactly once.',
    { ...exactlyOnce(2, 'Exactly once support'), ...oneOf('requested', 'required') },
  ),
  'transaction.boundary': optional(
    'STRING',
    'poll',
    'When a transaction ends: after each batch (poll), after an interval, or when the connector decides.',
    {
      ...exactlyOnce(3, 'Transaction Boundary'),
      ...oneOf('poll', 'interval', 'connector'),
    },
  ),
  'transaction.boundary.interval.ms': optional(
    'LONG',
    null,
    "The transaction length for `transaction.boundary=interval`. Defaults to the worker's `offset.flush.interval.ms`.",
    { ...exactlyOnce(4, 'Transaction boundary interval'), importance: 'LOW', check: atLeast(0) },
  ),
  'offsets.storage.topic': optional(
    'STRING',
    null,
    "A separate topic for this source's offsets, instead of the worker's.",
    { ...minor(1, 'Offsets topic', 'LONG'), group: 'offsets.topic', check: notEmpty },
  ),
}

export const versionSetting = optional('STRING', null, VERSION_DOC)

/** The settings that every transform has in addition to its own. */
export const conditionSettings = {
  predicate: optional('STRING', null, 'The transform applies only to records for which this predicate holds.'),
  negate: optional(
    'BOOLEAN',
    false,
    'Whether to apply the transform only to records for which the predicate does not hold.',
  ),
}

export type CommonConfig = ConfigOf<typeof commonSettings>

/** Returns all settings of a connector: the common ones and its own. */
export function settingsOf(plugin: SourcePlugin | SinkPlugin): ConfigDef {
  const version = { ...commonSettings['connector.plugin.version'], default: plugin.version }
  return {
    ...commonSettings,
    'connector.plugin.version': version,
    ...(plugin.kind === 'sink' ? sinkSettings : sourceSettings),
    ...plugin.config,
  }
}
