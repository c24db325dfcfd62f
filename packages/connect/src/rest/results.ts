/** The response schemas of the REST API, used for its OpenAPI description. */
import { z } from 'zod'

const text = z.string()
const texts = z.array(text)
const connectorType = z.enum(['source', 'sink', 'unknown'])
const taskId = z.object({ connector: text, task: z.int() })
const state = z.object({
  state: text,
  worker_id: text,
  version: text.nullable(),
  trace: text.optional(),
  lag_ms: z.number().nullable().optional(),
  health: z
    .union([
      z.object({
        state: z.literal('working'),
        deadLetters: z.object({ count: z.int(), lastMs: z.number(), lastError: text }).optional(),
      }),
      z.object({ state: z.literal('waiting'), reason: text, sinceMs: z.number().nullable() }),
      z.object({ state: z.literal('stopped'), reason: text, remedy: text, isRequested: z.boolean().optional() }),
    ])
    .optional(),
})
const position = z.record(text, z.unknown()).nullable()

export const names = texts
export const message = z.object({ message: text })
export const config = z.record(text, text)
export const connector = z.object({ name: text, config, tasks: z.array(taskId), type: connectorType })
export const tasks = z.array(z.object({ id: taskId, config }))
export const taskStatus = state.extend({ id: z.int() })
export const status = z.object({ name: text, connector: state, tasks: z.array(taskStatus), type: connectorType })
export const connectors = z.union([names, z.record(text, z.object({ status, info: connector }).partial())])
export const topics = z.record(text, z.object({ topics: texts }))
export const offsets = z.object({ offsets: z.array(z.object({ partition: position, offset: position })) })
export const gaps = z.object({
  gaps: z.array(
    taskId.extend({
      id: text,
      code: text,
      subject: text,
      message: text,
      isCertain: z.boolean(),
      hasStopped: z.boolean(),
      firstMs: z.number(),
      lastMs: z.number(),
    }),
  ),
})
export const plugins = z.array(z.object({ class: text, type: text, version: text }))
export const logger = z.object({ level: text, last_modified: z.int().nullable() })
export const loggers = z.record(text, logger)
export const worker = z.object({ version: text, commit: text, kafka_cluster_id: text.nullable() })
export const health = z.object({ status: z.enum(['healthy', 'starting', 'unhealthy']), message: text })

const definition = z.object({
  name: text,
  type: text,
  required: z.boolean(),
  default_value: text.nullable(),
  importance: text,
  documentation: text,
  group: text.nullable(),
  order_in_group: z.int(),
  width: text,
  display_name: text,
  dependents: texts,
})
const value = z.object({
  name: text,
  value: text.nullable(),
  recommended_values: texts,
  errors: texts,
  visible: z.boolean(),
})

export const definitions = z.array(definition)
export const validation = z.object({
  name: text,
  error_count: z.int(),
  groups: texts,
  configs: z.array(z.object({ definition, value })),
  writes: texts.nullable().optional(),
  defaults: z.string().nullable().optional(),
  warnings: z
    .array(z.object({ setting: text, message: text, code: text.optional(), subject: text.optional() }))
    .optional(),
})

/** A worker that responds needs no restart: it waits for its brokers, and restarts its tasks itself. */
export const LIVE = { status: 'healthy', message: 'Worker responds.' } as const
export const PROBE_PATHS: ReadonlySet<unknown> = new Set(['/health', '/ready', '/live'])
