import { defaultsNames } from '@ottla/platform/internal/defaults'
import { z } from 'zod'

const text = z.string().min(1)
/** The reader keeps numbers as they are written, so that none is rounded. Editors see them as numbers. */
export const scalar = z.union([z.string(), z.number(), z.boolean()], 'expected a string, a number or a boolean')
const POSITIVE = 'expected a positive integer'
export const count = z.union([z.int().min(1), z.string().regex(/^[1-9]\d{0,8}$|\$\{/, POSITIVE)], POSITIVE)
const names = z.union([text, z.array(text).min(1)], 'expected a name or a list of names')

const topic = z.strictObject({
  partitions: count.optional().describe("Defaults to the broker's num.partitions. It can only grow."),
  replicationFactor: count.optional().describe("Defaults to the broker's default.replication.factor."),
  config: z
    .record(text, scalar.nullable())
    .nullish()
    .describe('Topic settings, such as retention.ms: 7d. null resets a setting.'),
})

const version = {
  file: text.optional().describe('The path of the schema, relative to this file.'),
  schema: text.optional().describe('The schema itself, as a string.'),
  type: z.enum(['AVRO', 'PROTOBUF', 'JSON']).optional().describe('Required unless the file ends in .avsc or .proto.'),
  references: z
    .array(z.strictObject({ name: text, subject: text, version: count.optional() }))
    .optional()
    .describe("Without a version, a reference means the subject's declared schema, or else its latest one."),
}

const LEVELS = ['BACKWARD', 'FORWARD', 'FULL'].flatMap((level) => [level, `${level}_TRANSITIVE`])

const subject = z.strictObject({
  ...version,
  compatibility: z.enum([...LEVELS, 'NONE']).optional(),
  compatibilityPolicy: z
    .enum(['STRICT', 'LENIENT'])
    .optional()
    .describe('With LENIENT, a JSON Schema can gain optional properties.'),
  earlier: z.array(z.strictObject(version)).optional().describe('Earlier versions, oldest first.'),
})

const user = z.strictObject({
  password: text.describe('A variable in upper case, which holds the password.'),
  mechanisms: z
    .array(z.enum(['SCRAM-SHA-256', 'SCRAM-SHA-512']))
    .min(1)
    .optional()
    .describe('Defaults to both.'),
})

const acl = z.strictObject({
  principal: names.describe('Such as User:ann, or ann.'),
  topic: names.optional(),
  group: names.optional(),
  transactionalId: names.optional(),
  delegationToken: names.optional(),
  userPrincipal: names.optional(),
  cluster: z.boolean().optional(),
  pattern: z.enum(['literal', 'prefixed']).optional(),
  operations: names.optional().describe('Such as read, write, describe or all.'),
  role: z.enum(['producer', 'consumer']).optional().describe('Adds the operations that such a client needs.'),
  host: names.optional(),
  permission: z.enum(['allow', 'deny']).optional(),
})

const entity = z.string().nullable().optional().describe('A name, or null for the default.')
const rate = scalar.nullable().optional()
const quota = z.strictObject({
  user: entity,
  clientId: entity,
  ip: entity,
  config: z.strictObject({
    producer_byte_rate: rate,
    consumer_byte_rate: rate,
    request_percentage: rate,
    controller_mutation_rate: rate,
    connection_creation_rate: rate,
  }),
})

const queue = z.strictObject({
  topic: text.optional().describe("The topic of its jobs. Defaults to the queue's name."),
  ...topic.shape,
  start: z
    .enum(['earliest', 'latest'])
    .optional()
    .describe('Whether the first worker gets the jobs that were sent before it. Defaults to earliest.'),
  attempts: count.optional().describe('How often a job is delivered before it becomes a dead letter. Defaults to 5.'),
  delays: z.boolean().optional().describe('Whether delayMs and deliverAt of send apply. Defaults to true.'),
  priorities: z
    .union([z.boolean(), z.array(text).min(1)], 'expected true, false or a list of key prefixes')
    .optional()
    .describe(
      'Whether priority of send applies. Defaults to true. A list of key prefixes also orders equal priorities.',
    ),
  deadLetterTopic: z
    .union([text, z.literal(false)], 'expected the name of a topic, or false')
    .optional()
    .describe("Defaults to the queue's name with -dead. With false, a job that keeps failing is dropped."),
  groupConfig: z.record(text, scalar.nullable()).nullish().describe('Further settings of the share group.'),
})

export const connectorState = z.enum(['running', 'paused', 'stopped'])
const connector = z.strictObject({
  state: connectorState.optional().describe('Without it, a new connector runs, and an existing one keeps its state.'),
  config: z.record(text, scalar),
})

const sync = z.strictObject({
  from: text.describe('The URL of a PostgreSQL, MySQL or MariaDB database.'),
  to: text.optional().describe('The URL of its copy, or tables for Iceberg. Without it, only views read the sync.'),
  include: names.optional().describe('Tables, such as orders or sales.*. Without it and to, those of its views.'),
  exclude: names.optional(),
  replace: z.boolean().optional().describe('Whether the target may have tables already.'),
  source: z.record(text, scalar).nullish().describe('Further settings of the source connector.'),
  sink: z.record(text, scalar).nullish().describe('Further settings of the sink connector.'),
})

const view = z.strictObject({
  query: text.describe('A SELECT as PostgreSQL reads it, or the path of a .sql file.'),
  sync: text.optional().describe('The sync whose tables it reads. Required if the files have several.'),
  key: names.optional().describe('The columns by which it is looked up. Defaults to those of GROUP BY.'),
  to: text.optional().describe("The URL of a database, which gets a table with the view's name."),
})

export const fileFormat = z
  .strictObject({
    $schema: z.string().optional(),
    variables: z
      .record(z.string().regex(/^[A-Z_][A-Z0-9_]*$/), scalar)
      .nullish()
      .describe('Defaults of variables, whose names are in upper case.'),
    defaults: z
      .enum(defaultsNames)
      .optional()
      .describe('The table of default values for the connectors and the SQL of this document.'),
    prefixes: z.array(text).nullish().describe('--prune deletes undeclared resources whose names start with these.'),
    topics: z.record(text, topic.nullish()).nullish(),
    schemas: z.record(text, subject).nullish().describe('By subject.'),
    users: z.record(text, user).nullish(),
    acls: z.array(acl).nullish(),
    quotas: z.array(quota).nullish(),
    queues: z.record(text, queue.nullish()).nullish().describe('By the id of the share group.'),
    connectors: z.record(text, connector).nullish(),
    syncs: z.record(text, sync).nullish(),
    views: z.record(text, view).nullish(),
    sql: z.array(text).nullish().describe('Statements, or the paths of .sql files.'),
  })
  .meta({ title: 'The resources for ottla plan and ottla apply' })

export type KafkaFile = z.infer<typeof fileFormat>

/** Returns the JSON Schema of the file format, for editors. */
export function fileJsonSchema(): object {
  return z.toJSONSchema(fileFormat, { target: 'draft-7' })
}
