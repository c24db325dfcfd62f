import type { RecordHeader } from '@ottla/protocol/record'
import type { RegistryClient } from '@ottla/serdes'
import { recordPartOf, type Source } from '../catalog/source.ts'
import { SqlError } from '../errors.ts'
import { createRowSerde } from '../formats/row-serde.ts'
import type { InsertedRow } from '../plan/insert-values.ts'
import { formatName } from '../syntax/format-expression.ts'

/** A serialized record for the topic of a stream or table. An undefined timestamp means the current time. */
export interface InsertRecord {
  readonly topic: string
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly timestamp: number | undefined
  readonly headers: RecordHeader[]
}

/** Creates a function that serializes the rows of INSERT VALUES or of an insert stream. */
export function createInsertEncoder(
  target: Source,
  registry: RegistryClient | undefined,
): (values: InsertedRow['values']) => Promise<InsertRecord> {
  const { topic } = target
  const [key, value] = (['key', 'value'] as const).map((part) => {
    const recordPart = recordPartOf(target, part)
    const serde = createRowSerde(recordPart, topic, registry)
    return async (values: InsertedRow['values'], headers: RecordHeader[]) => {
      const row = recordPart.columns.map(({ name }) => values.get(name) ?? null)
      if (part === 'key' && target.type === 'TABLE' && row.includes(null)) {
        throw new SqlError(
          'invalid-insert',
          `The primary key column ${formatName(recordPart.columns[row.indexOf(null)]!.name)} needs a value.`,
        )
      }
      const data = await serde.serialize(row, { topic, part }, headers)
      return typeof data === 'string' ? Buffer.from(data) : data
    }
  })
  return async (values) => {
    const timestamp = values.get('ROWTIME') ?? undefined
    if (timestamp !== undefined && !(typeof timestamp === 'number' && timestamp >= 0))
      throw new SqlError('invalid-insert', 'ROWTIME must be a time in or after 1970.')
    const headers: RecordHeader[] = []
    return { topic, key: await key!(values, headers), value: await value!(values, headers), timestamp, headers }
  }
}
