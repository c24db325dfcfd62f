import type { SqlClient } from '@ottla/sql-client'
import { printable } from '../output/printable.ts'
import type { Field } from './statement-output.ts'

const KEYWORDS =
  `ADVANCE ALL ALTER AND ARRAY AS ASSERT BEGINNING BETWEEN BIGINT BOOLEAN BY BYTES CASE CAST CHANGES COLUMN
  CONNECTOR CONNECTORS CREATE DATE DAYS DECIMAL DEFINE DELETE DESC DESCRIBE DISTINCT DOUBLE DROP ELSE EMIT END EXISTS
  EXPLAIN EXTENDED FALSE FINAL FROM FULL FUNCTION FUNCTIONS GRACE GROUP HAVING HOPPING HOURS IF IN INNER INSERT INTEGER
  INTO IS JOIN KAFKA_TOPIC KEY KEY_FORMAT LEFT LIKE LIMIT MAP MINUTES NOT NULL ON OR ORDER OUTER PARTITION PARTITIONS PAUSE
  PERIOD PRIMARY PRINT PROPERTIES QUALIFY QUERIES QUERY REBUILD REPLACE REPLICAS RESUME RETENTION RIGHT ROWOFFSET ROWPARTITION ROWTIME
  RUN SCRIPT SECONDS SELECT SESSION SET SHOW SIZE SOURCE STARTING STREAM STREAMS STRING STRUCT TABLE TABLES TERMINATE THEN
  TIME TIMESTAMP TOPIC TOPICS TRUE TUMBLING TYPE TYPES UNDEFINE UNION UNSET VALUES VALUE_FORMAT VARCHAR VARIABLES WHEN
  WHERE WINDOW WINDOWEND WINDOWSTART WITH WITHIN`.split(/\s+/)

const LOAD_TIMEOUT_MS = 10_000

interface Described {
  readonly name: string
  readonly fields: readonly Field[]
}

/** Completes keywords, and the names of the server's streams, tables, columns and functions. */
export class SqlCompleter {
  #sources: readonly Described[] = []
  #functions: readonly string[] = []

  /** Loads the names from the server. */
  async refresh(client: SqlClient): Promise<void> {
    const signal = AbortSignal.timeout(LOAD_TIMEOUT_MS)
    const results = await client.execute('DESCRIBE STREAMS; DESCRIBE TABLES; SHOW FUNCTIONS;', { signal })
    this.#sources = results.flatMap((result) => (result.sourceDescriptions ?? []) as Described[])
    this.#functions = results.flatMap((result) => (result.functions ?? []) as Described[]).map(({ name }) => name)
  }

  /** Returns the candidates for the last word of a statement's text, and that word. */
  complete(text: string): [candidates: string[], word: string] {
    const word = /`?\w*$/.exec(text)?.[0] ?? ''
    const before = text.slice(0, text.length - word.length).toUpperCase()
    const named = this.#sources.filter(({ name }) => before.includes(name.toUpperCase()))
    const columns = (named.length > 0 ? named : this.#sources).flatMap(({ fields }) => fields.map(quoteName))
    const sources = this.#sources.map(quoteName)
    let names = [...KEYWORDS, ...sources, ...columns, ...this.#functions]
    if (/\b(FROM|JOIN|INTO)\s+$/.test(before)) names = sources
    else if (before.endsWith('.')) names = columns
    const candidates = names.flatMap((name) => {
      if (name.startsWith('`')) return name.startsWith(word) ? [name] : []
      const rest = name.slice(word.length)
      return name.startsWith(word.toUpperCase()) ? [word + (/[a-z]/.test(word) ? rest.toLowerCase() : rest)] : []
    })
    return [[...new Set(candidates)].sort(), word]
  }
}

function quoteName({ name }: { readonly name: string }): string {
  return /^[A-Z_][A-Z\d_]*$/.test(name) ? name : `\`${printable(name).replaceAll('`', '``')}\``
}
