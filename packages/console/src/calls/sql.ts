import { runStatements, sqlInput } from '../sql/sql-requests.ts'
import { hideValues } from '../sql/statement-text.ts'
import { type CallContext, call } from './call.ts'

interface Schema {
  readonly type: string
  readonly fields?: readonly Field[] | null
  readonly memberSchema?: Schema | null
  readonly parameters?: { readonly precision?: number; readonly scale?: number }
}

interface Field {
  readonly name: string
  readonly schema: Schema
  readonly type?: string
}

interface SourceDescription {
  readonly name: string
  readonly type: string
  readonly topic: string
  readonly valueFormat: string
  readonly fields: readonly Field[]
}

interface QueryDescription {
  readonly id: string
  readonly statementText: string
  readonly queryType: string
  readonly state: string | null
  readonly executionPlan: string
  readonly consumerGroupId: string | null
  readonly ksqlHostQueryStatus: Readonly<Record<string, string>>
  readonly queryErrors: readonly { readonly timestamp: number; readonly errorMessage: string }[]
  readonly watermark?: {
    readonly timestamp: number | null
    readonly heldBy: { readonly topic: string; readonly partition: number } | null
  }
  readonly lateRecords?: number
  readonly restoring?: { readonly remainingRecords: number }
  readonly tasksMetadata: readonly {
    readonly topicOffsets: readonly { readonly endOffset: number; readonly committedOffset: number }[]
  }[]
}

const list = <Entity>(context: CallContext, text: string) =>
  runStatements<Entity>(context, { text, isFromStart: false })

/** The API reports only the value type of a map, so its key type is shown as `…`. */
function formatType({ type, fields, memberSchema, parameters }: Schema): string {
  if (fields) return `${type}<${fields.map(({ name, schema }) => `${name} ${formatType(schema)}`).join(', ')}>`
  if (memberSchema) return `${type}<${type === 'MAP' ? '…, ' : ''}${formatType(memberSchema)}>`
  return parameters?.precision === undefined ? type : `${type}(${parameters.precision}, ${parameters.scale})`
}

/** Returns the number of input records that are not committed yet, or undefined if no task reports its offsets. */
function sumLag({ tasksMetadata }: QueryDescription): number | undefined {
  const offsets = tasksMetadata.flatMap(({ topicOffsets }) => topicOffsets).filter(({ endOffset }) => endOffset >= 0)
  if (offsets.length === 0) return undefined
  return offsets.reduce((sum, one) => sum + Math.max(0, one.endOffset - Math.max(0, one.committedOffset)), 0)
}

export const sqlReads = {
  'sql-sources': call({}, async (context) => {
    const lists = await list<{ sourceDescriptions: SourceDescription[] }>(context, 'DESCRIBE STREAMS; DESCRIBE TABLES;')
    return lists
      .flatMap(({ sourceDescriptions }) => sourceDescriptions)
      .sort((a, b) => a.name.localeCompare(b.name))
      .map(({ name, type, topic, valueFormat, fields }) => ({
        name,
        type,
        topic,
        valueFormat,
        columns: fields.map((field) => ({ name: field.name, type: formatType(field.schema), role: field.type })),
      }))
  }),

  'sql-queries': call({}, async (context) => {
    const lists = await list<{ queryDescriptions: QueryDescription[] }>(context, 'SHOW QUERIES EXTENDED;')
    return lists
      .flatMap(({ queryDescriptions }) => queryDescriptions)
      .map((query) => ({
        id: query.id,
        statement: query.statementText,
        isPush: query.queryType === 'PUSH',
        state: query.state ?? 'UNKNOWN',
        plan: query.executionPlan,
        group: query.consumerGroupId,
        servers: Object.entries(query.ksqlHostQueryStatus).map(([address, state]) => ({ address, state })),
        lag: sumLag(query),
        watermark: query.watermark,
        lateRecords: query.lateRecords,
        restoring: query.restoring,
        errors: query.queryErrors.map(({ timestamp, errorMessage }) => ({ atMs: timestamp, message: errorMessage })),
      }))
  }),
}

export const sqlChanges = {
  'run-sql': call(
    sqlInput.shape,
    (context, input) => runStatements(context, input),
    ({ text }) => ({ text: hideValues(text) }),
  ),
}
