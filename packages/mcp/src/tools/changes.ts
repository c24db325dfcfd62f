import { expandAllUnits, expandUnits } from '@ottla/operations'
import { UsageError } from '@ottla/record-io'
import { z } from 'zod'
import { index, name, parseTime, settingValue, tool } from '../tool.ts'
import { sqlText } from './sql.ts'

const UNITS = 'Durations and sizes may have units, as in 7d or 1GiB'
const done = { isDone: true }

const format = z
  .enum(['text', 'json', 'hex', 'schema'])
  .default('text')
  .describe('"schema" encodes JSON with the latest schema of the topic')

export const clusterChangeTools = [
  tool({
    name: 'create_topic',
    description: "Creates a topic. Counts that are omitted take the broker's defaults.",
    input: {
      topic: name,
      partitions: index.min(1).optional(),
      replicas: index.min(1).optional(),
      settings: z.record(z.string(), settingValue).default({}).describe(UNITS),
    },
    effect: 'adds',
    async run({ topic, ...input }, { operations }) {
      const settings = Object.fromEntries(Object.entries(input.settings).map(([key, value]) => [key, String(value)]))
      await operations.change('create-topic', { name: topic, ...input, settings: expandAllUnits(settings) })
      return done
    },
  }),

  tool({
    name: 'delete_topic',
    description: 'Deletes a topic with all its records. This cannot be undone.',
    input: { topic: name },
    effect: 'destroys',
    async run({ topic }, { operations }) {
      await operations.change('delete-topic', { name: topic })
      return done
    },
  }),

  tool({
    name: 'change_topic_setting',
    description: 'Changes one setting of a topic. A shorter retention deletes records.',
    input: {
      topic: name,
      setting: name,
      value: settingValue.nullable().describe(`${UNITS}; null restores the default`),
    },
    effect: 'destroys',
    async run({ topic, setting, value }, { operations }) {
      const change = { setting, value: value === null ? null : expandUnits(setting, String(value)) }
      await operations.change('change-setting', { type: 'topic', name: topic, ...change })
      return done
    },
  }),

  tool({
    name: 'write_record',
    description:
      'Writes one record to an existing topic. A null value is a tombstone, which deletes its key in a compacted topic.',
    input: {
      topic: name,
      partition: index.optional(),
      key: z.string().nullable().default(null),
      value: z.string().nullable(),
      keyFormat: format,
      valueFormat: format,
      headers: z.record(z.string(), z.string()).default({}),
    },
    effect: 'destroys',
    run({ topic, partition, key, value, keyFormat, valueFormat, headers }, { operations }) {
      const content = (text: string | null, format: string) =>
        text === null ? { format: 'null', text: '' } : { format, text }
      return operations.change('write-message', {
        topic,
        partition,
        key: content(key, keyFormat),
        value: content(value, valueFormat),
        headers: Object.entries(headers).map(([key, value]) => ({ key, value })),
      })
    },
  }),

  tool({
    name: 'reset_offsets',
    description:
      'Moves the committed offsets of a group that has no members. Without "execute", it only shows the new offsets.',
    input: {
      group: name,
      topic: name.optional().describe('Defaults to all topics for which the group has offsets'),
      partition: index.optional(),
      to: z
        .union([z.string(), index])
        .describe('"earliest", "latest", an offset, a time such as 2026-01-31T12:00:00Z, or -2h'),
      execute: z.boolean().default(false),
    },
    effect: 'destroys',
    needsSnapshot: true,
    async run({ group: id, topic, partition, to, execute }, { operations, clock }) {
      if (partition !== undefined && topic === undefined) throw new UsageError('"partition" needs "topic"')
      const parseTarget = () => {
        if (to === 'earliest' || to === 'oldest') return { to: 'earliest' }
        if (to === 'latest' || to === 'newest') return { to: 'latest' }
        if (typeof to === 'number' || /^\d+$/.test(to)) return { to: 'offset', value: Number(to) }
        return { to: 'time', value: parseTime(to, clock, 'earliest, latest, an offset') }
      }
      const offsets = await operations.read('reset-preview', { id, topic, partition, ...parseTarget() })
      if (execute) await operations.change('reset-offsets', { id, offsets })
      return { isDone: execute, offsets }
    },
  }),
]

export const connectorChangeTools = [
  tool({
    name: 'change_connector',
    description: 'Pauses, resumes, restarts or deletes a connector. A restart includes its tasks.',
    input: { connector: name, action: z.enum(['pause', 'resume', 'restart', 'delete']) },
    effect: 'destroys',
    async run({ connector, action }, { operations }) {
      await operations.change('change-connector', { name: connector, action })
      return done
    },
  }),
]

export const sqlChangeTools = [
  tool({
    name: 'run_sql',
    description: 'Runs SQL statements that change something, such as CREATE, INSERT, DROP and TERMINATE.',
    input: {
      sql: sqlText,
      fromStart: z.boolean().default(false).describe('Whether a new persistent query reads old records too'),
    },
    effect: 'destroys',
    run: async ({ sql, fromStart }, { operations }) => ({
      results: await operations.change('run-sql', { text: sql, isFromStart: fromStart }),
    }),
  }),
]
