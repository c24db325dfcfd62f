/** Parses the bodies of binlog events. MySQL and MariaDB share the types below 160, and the others are MariaDB's. */

import { inflateSync } from 'node:zlib'
import { ByteCursor } from '../server/byte-cursor.ts'
import { type Gtid, GtidSet } from './gtid-set.ts'

export const EventType = {
  query: 2,
  rotate: 4,
  formatDescription: 15,
  xid: 16,
  executeLoadQuery: 18,
  tableMap: 19,
  incident: 26,
  heartbeat: 27,
  rowsQuery: 29,
  gtid: 33,
  anonymousGtid: 34,
  previousGtids: 35,
  xaPrepare: 38,
  partialUpdateRows: 39,
  transactionPayload: 40,
  heartbeatV2: 41,
  taggedGtid: 42,
  annotateRows: 160,
  mariadbGtid: 162,
  compressedQuery: 165,
  // The server has no such types. `CommittedEvents` creates them.
  undoneRows: -1,
  /** Begins the events of a prepared XA transaction, at the position of its commit. */
  committedXa: -2,
  /** Precedes the commit of an XA transaction whose events are not in the binlog. */
  lostXa: -3,
} as const

export const HEADER_BYTES = 19

export interface BinlogEvent {
  readonly type: number
  readonly timestampSeconds: number
  readonly serverId: number
  /** The position of the event in its file. Events in a compressed transaction share the position of the whole. */
  readonly start: number
  readonly end: number
  /** The bytes between the header and the checksum. */
  readonly body: Buffer
}

export type RowOperation = 'c' | 'u' | 'd'

/** The first type of each run of three types, which stand for inserted, updated and deleted rows. */
const ROWS_TYPES = [
  { first: 23, hasExtraData: false, isCompressed: false },
  { first: 30, hasExtraData: true, isCompressed: false },
  { first: 166, hasExtraData: false, isCompressed: true },
  { first: 169, hasExtraData: true, isCompressed: true },
]
const rowsFormats = new Map(
  ROWS_TYPES.flatMap(({ first, ...format }) =>
    (['c', 'u', 'd'] as const).map((operation, index) => [first + index, { ...format, operation }] as const),
  ),
)

export function isRowsEvent(type: number): boolean {
  return rowsFormats.has(type)
}

export function operationOf({ type }: BinlogEvent): RowOperation | undefined {
  return rowsFormats.get(type)?.operation
}

/** Returns the number by which a table map and the rows events after it refer to a table. */
export function tableNumberOf({ body }: BinlogEvent): number {
  return body.readUIntLE(0, 6)
}

export interface Rows {
  readonly operation: RowOperation
  /** Whether the rows have all columns, as they do with `binlog_row_image=FULL`. */
  readonly isComplete: boolean
  /** The rows. An update has two for each change: before and after. */
  readonly cursor: ByteCursor
}

export function parseRows({ type, body }: BinlogEvent): Rows {
  const { operation, hasExtraData, isCompressed } = rowsFormats.get(type)!
  const cursor = new ByteCursor(body, 8)
  if (hasExtraData) cursor.skip(cursor.uint(2) - 2)
  const columnCount = cursor.packed()
  let isComplete = true
  for (let image = operation === 'u' ? 2 : 1; image > 0; image -= 1) {
    for (let left = columnCount; left > 0; left -= 8) {
      const mask = left >= 8 ? 0xff : (1 << left) - 1
      if ((cursor.byte() & mask) !== mask) isComplete = false
    }
  }
  return { operation, isComplete, cursor: isCompressed ? new ByteCursor(inflate(cursor)) : cursor }
}

export interface TableMap {
  readonly database: string
  readonly table: string
  /** The storage type of each column. */
  readonly types: Buffer
  /** The lengths and precisions of the columns, in zero to two bytes for each. */
  readonly metadata: Buffer
}

export function parseTableMap(body: Buffer): TableMap {
  const cursor = new ByteCursor(body, 8)
  const name = () => cursor.string(cursor.byte() + 1).slice(0, -1)
  return {
    database: name(),
    table: name(),
    types: cursor.view(cursor.packed()),
    metadata: cursor.view(cursor.packed()),
  }
}

export interface Query {
  readonly threadId: number
  readonly database: string
  /** The statement, in the character set of the client that sent it. */
  readonly sql: Buffer
  readonly clientCollationId: number | undefined
  /** The low 32 bits of the session's `sql_mode`. */
  readonly sqlMode: number
}

/** The sizes of the status variables that a server writes before the character sets. */
const STATUS_BYTES: Readonly<Record<number, number>> = { 0: 4, 1: 8, 3: 4 }
const STATUS_SQL_MODE = 1
const STATUS_CHARSETS = 4
const STATUS_CATALOG = 6

export function parseQuery({ type, body }: BinlogEvent): Query {
  const cursor = new ByteCursor(body)
  const threadId = cursor.uint(4)
  cursor.skip(4)
  const databaseLength = cursor.byte()
  cursor.skip(2)
  const statusLength = cursor.uint(2)
  if (type === EventType.executeLoadQuery) cursor.skip(13)
  const status = new ByteCursor(cursor.view(statusLength))
  const database = cursor.string(databaseLength + 1).slice(0, -1)
  const sql = type === EventType.compressedQuery ? inflate(cursor) : cursor.rest()
  return { threadId, database, sql, ...parseStatus(status) }
}

function parseStatus(status: ByteCursor): Pick<Query, 'clientCollationId' | 'sqlMode'> {
  let sqlMode = 0
  while (!status.isAtEnd) {
    const code = status.byte()
    if (code === STATUS_CHARSETS) return { sqlMode, clientCollationId: status.uint(2) }
    if (code === STATUS_SQL_MODE) sqlMode = status.bytes.readUInt32LE(status.position)
    const length = code === STATUS_CATALOG ? status.byte() : STATUS_BYTES[code]
    if (length === undefined) break
    status.skip(length)
  }
  return { sqlMode, clientCollationId: undefined }
}

/** Returns the GTID of a MySQL transaction, and the time of its commit on the original server if that is recorded. */
export function parseMysqlGtid({ type, body }: BinlogEvent): { gtid: Gtid; commitMicros: number | undefined } {
  if (type === EventType.taggedGtid) return parseTaggedGtid(new ByteCursor(body))
  const cursor = new ByteCursor(body, 1)
  const source = readUuid(cursor)
  const sequence = Number(cursor.int64(true))
  const gtid = { source, sequence, text: `${source}:${sequence}` }
  if (body.length < 49) return { gtid, commitMicros: undefined }
  // The highest bit of the local commit time says that the original server's time follows.
  const start = body[48]! & 0x80 ? 49 : 42
  return { gtid, commitMicros: body.readUIntLE(start, 6) + body[start + 6]! * 2 ** 48 || undefined }
}

/** After a header of three integers, each field follows its number. Field 7 is present only if it differs from field 6. */
function parseTaggedGtid(cursor: ByteCursor): { gtid: Gtid; commitMicros: number | undefined } {
  const skip = (count: number) => Array.from({ length: count }, () => readVarint(cursor))
  // The header, the flags with their number, and the number of the UUID.
  skip(6)
  const uuid = formatUuid(Buffer.from(skip(16)))
  // The lowest bit of a signed integer is its sign.
  const sequence = skip(2)[1]! / 2
  skip(1)
  const source = readTag(cursor, uuid)
  const [, , , , , immediateMicros, nextField, originalMicros] = skip(8)
  const commitMicros = nextField === 7 ? originalMicros : immediateMicros
  return { gtid: { source, sequence, text: `${source}:${sequence}` }, commitMicros: commitMicros || undefined }
}

function readTag(cursor: ByteCursor, uuid: string): string {
  const tag = cursor.string(readVarint(cursor))
  return tag === '' ? uuid : `${uuid}:${tag}`
}

/** Reads an integer of MySQL's serialization library. The lowest one bits of its first byte count the bytes that follow. */
function readVarint(cursor: ByteCursor): number {
  let length = 1
  while (length < 9 && (cursor.bytes[cursor.position]! >> (length - 1)) & 1) length += 1
  const value = cursor.view(length).reduceRight((sum, byte) => (sum << 8n) | BigInt(byte), 0n)
  return Number(value >> BigInt(Math.min(length, 8)))
}

/** Returns the GTID of a MariaDB event group. A standalone group is one statement without a transaction. */
export function parseMariadbGtid({ body, serverId }: BinlogEvent): { gtid: Gtid; isStandalone: boolean } {
  const cursor = new ByteCursor(body)
  const sequence = cursor.int64(true)
  const source = String(cursor.uint(4))
  const gtid = { source, sequence: Number(sequence), text: `${source}-${serverId}-${sequence}` }
  return { gtid, isStandalone: (cursor.byte() & 1) === 1 }
}

/** Returns the transactions in all earlier files, which MySQL lists at the start of each file. */
export function parsePreviousGtids({ body }: BinlogEvent): GtidSet {
  const cursor = new ByteCursor(body)
  const long = () => Number(cursor.int64(true))
  const set = new GtidSet()
  const head = cursor.view(8)
  const hasTags = head[7] === 1
  for (let sources = head.readUIntLE(Number(hasTags), 6); sources > 0; sources -= 1) {
    const source = hasTags ? readTag(cursor, readUuid(cursor)) : readUuid(cursor)
    for (let ranges = long(); ranges > 0; ranges -= 1) set.addRange(source, long(), long() - 1)
  }
  return set
}

function readUuid(cursor: ByteCursor): string {
  return formatUuid(cursor.view(16))
}

export function formatUuid(bytes: Buffer): string {
  const hex = bytes.toString('hex')
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`
}

/** Decompresses the rest of a MariaDB event. The low bits of the first byte are the size of the length after it. */
function inflate(cursor: ByteCursor): Buffer {
  const length = cursor.uintBigEndian(cursor.byte() & 7)
  return inflateSync(cursor.rest(), { maxOutputLength: Math.min(Math.max(length, 1), 2 ** 30) })
}

/** Whether the session of a rows event had `foreign_key_checks`, without which nothing cascades. The flags follow the table's number. */
export function checksForeignKeys({ body }: BinlogEvent): boolean {
  return (body.readUInt16LE(6) & 2) === 0
}
