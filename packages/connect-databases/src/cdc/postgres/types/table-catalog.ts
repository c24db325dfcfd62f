import { keyNumbersOf } from '../../../postgres/key-columns.ts'
import type { PostgresClient } from '../../../postgres/postgres-client.ts'

/** A column's type. A domain is resolved to its base type. */
export interface ColumnType {
  /** The name in `pg_type`, such as `int4` or `timestamptz`. */
  readonly name: string
  /** The type modifier, which encodes the declared length or precision, or -1 if there is none. */
  readonly modifier: number
  /** The name of the domain, if the column was declared with one. */
  readonly domain?: string
  readonly item?: ColumnType
  /** The character between the items of an array of this type. */
  readonly delimiter: string
  readonly labels?: readonly string[]
}

export interface TableColumn {
  readonly name: string
  readonly typeOid: number
  readonly modifier: number
  readonly isNullable: boolean
  /** Whether the column's domain forbids nulls. */
  readonly isRequiredByDomain: boolean
  readonly isGenerated: boolean
  readonly defaultExpression: string | undefined
}

export interface UniqueIndex {
  readonly isPrimary: boolean
  readonly isReplicaIdentity: boolean
  readonly isDeferrable: boolean
  /** The columns of its key, without those of an INCLUDE clause. */
  readonly columns: readonly string[]
}

const TYPE = `SELECT t.typname, t.typbasetype, t.typtypmod, t.typdelim, (SELECT e.oid FROM pg_type e WHERE e.typarray = t.oid),
    (SELECT json_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = t.oid)
  FROM pg_type t WHERE t.oid = $1`

const COLUMNS = `SELECT a.attname, a.atttypid, a.atttypmod, a.attnotnull, t.typnotnull, a.attgenerated <> '', pg_get_expr(d.adbin, d.adrelid)
  FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
  LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
  WHERE a.attrelid = $1 AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum`

const INDEXES = `SELECT i.indisprimary, i.indisreplident, i.indimmediate,
    (SELECT json_agg(a.attname ORDER BY k.position) FROM unnest(${keyNumbersOf('i')}) WITH ORDINALITY k (number, position)
      JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.number)
  FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid
  WHERE i.indrelid = $1 AND i.indisunique AND i.indexprs IS NULL
  ORDER BY i.indisprimary DESC, i.indisclustered DESC, c.relname`

/** Reads the current definitions of tables and types from the system tables. */
export class TableCatalog {
  readonly #client: PostgresClient
  readonly #types = new Map<string, ColumnType>()

  constructor(client: PostgresClient) {
    this.#client = client
  }

  async columns(tableOid: number): Promise<TableColumn[]> {
    const rows = await this.#client.rows(COLUMNS, [tableOid])
    return rows.map(([name, typeOid, modifier, isRequired, isRequiredByDomain, isGenerated, expression]) => ({
      name: name!,
      typeOid: Number(typeOid),
      modifier: Number(modifier),
      isNullable: isRequired !== 't',
      isRequiredByDomain: isRequiredByDomain === 't',
      isGenerated: isGenerated === 't',
      defaultExpression: isGenerated === 't' ? undefined : (expression ?? undefined),
    }))
  }

  /** Returns the unique indexes on plain columns, in the order in which Debezium considers them as the record key. */
  async uniqueIndexes(tableOid: number): Promise<UniqueIndex[]> {
    const rows = await this.#client.rows(INDEXES, [tableOid])
    return rows.map(([isPrimary, isReplicaIdentity, isImmediate, columns]) => ({
      isPrimary: isPrimary === 't',
      isReplicaIdentity: isReplicaIdentity === 't',
      isDeferrable: isImmediate !== 't',
      columns: JSON.parse(columns!) as string[],
    }))
  }

  async type(oid: number, modifier: number): Promise<ColumnType> {
    const id = `${oid}/${modifier}`
    const type = this.#types.get(id) ?? (await this.#lookUp(oid, modifier))
    // Do not cache enums, because they can gain labels.
    if ((type.item ?? type).labels === undefined) this.#types.set(id, type)
    return type
  }

  async #lookUp(oid: number, modifier: number): Promise<ColumnType> {
    const [row] = await this.#client.rows(TYPE, [oid])
    // The WAL can refer to a type that has since been dropped.
    if (row === undefined) return { name: 'text', modifier: -1, delimiter: ',' }
    const [name, baseOid, baseModifier, delimiter, itemOid, labels] = row
    if (baseOid !== '0') return { ...(await this.type(Number(baseOid), Number(baseModifier))), domain: name! }
    return {
      name: name!,
      modifier,
      delimiter: delimiter!,
      ...(itemOid && { item: await this.type(Number(itemOid), modifier) }),
      ...(labels && { labels: JSON.parse(labels) as string[] }),
    }
  }
}
