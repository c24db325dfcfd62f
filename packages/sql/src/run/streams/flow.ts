import type { KStream, KTable } from '@ottla/streams'
import type { Row } from '../../types/value.ts'
import type { RecordKey } from '../record-key.ts'

/** A stream of rows. A record without a value has the row null. */
export type RowStream = KStream<RecordKey, Row | null>
export type RowTable = KTable<RecordKey, Row>
