import { isUtf8 } from 'node:buffer'
import { type BinlogEvent, parseQuery } from './binlog/binlog-events.ts'
import type { ServerState } from './server/server-state.ts'
import { textDecoder } from './values/character-sets.ts'

/** Parses a query event, and decodes its statement from the character set of the session that ran it. */
export function readStatement(event: BinlogEvent, server: ServerState) {
  const { threadId, database, sql: bytes, clientCollationId, sqlMode } = parseQuery(event)
  const charset = isUtf8(bytes) ? undefined : server.charsets.get(clientCollationId ?? 0)
  const sql = textDecoder(charset === undefined || charset === 'binary' ? 'utf8' : charset)(bytes, 0, bytes.length)
  return { sql, database, sqlMode, threadId }
}
