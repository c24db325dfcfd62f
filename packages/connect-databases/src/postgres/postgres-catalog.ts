import { tableKeyOf } from './key-columns.ts'
import type { PostgresClient } from './postgres-client.ts'

/** A PostgreSQL type, with domains resolved to their base types. */
export interface PostgresType {
  /** The name in `pg_type`, such as `int4` or `timestamptz`. */
  readonly name: string
  /** The type modifier, which encodes the declared length or precision, or -1 if there is none. */
  readonly modifier: number
  readonly item?: PostgresType
  readonly labels?: readonly string[]
}

export interface CatalogColumn {
  readonly name: string
  readonly number: number
  readonly typeOid: number
  readonly modifier: number
  readonly isNullable: boolean
  readonly isAutoIncrement: boolean
  readonly isGenerated: boolean
  /** The column's position in the primary key, or else in the replica identity index. */
  readonly keyIndex: number | undefined
}

const TYPE = `SELECT t.typname, t.typbasetype, t.typtypmod,
    (SELECT e.oid FROM pg_type e WHERE e.typarray = t.oid AND e.typdelim = ','),
    (SELECT json_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = t.oid)
  FROM pg_type t WHERE t.oid = $1`

const COLUMNS = `SELECT a.attname, a.attnum, a.atttypid, a.atttypmod, a.attnotnull,
    a.attidentity <> '' OR coalesce(pg_get_expr(d.adbin, d.adrelid) LIKE 'nextval(%', false),
    a.attgenerated <> '', array_position(k.numbers, a.attnum)
  FROM pg_attribute a
  LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
  LEFT JOIN ${tableKeyOf('$1')} k ON true
  WHERE a.attrelid = $1 AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum`

/** Reads types and columns from the system tables. */
export class PostgresCatalog {
  readonly #client: PostgresClient
  readonly #types = new Map<string, PostgresType>()

  constructor(client: PostgresClient) {
    this.#client = client
  }

  async columns(tableOid: number): Promise<CatalogColumn[]> {
    const rows = await this.#client.rows(COLUMNS, [tableOid])
    return rows.map(([name, number, typeOid, modifier, isRequired, isAutoIncrement, isGenerated, keyIndex]) => ({
      name: name!,
      number: Number(number),
      typeOid: Number(typeOid),
      modifier: Number(modifier),
      isNullable: isRequired !== 't',
      isAutoIncrement: isAutoIncrement === 't',
      isGenerated: isGenerated === 't',
      keyIndex: keyIndex === null ? undefined : Number(keyIndex),
    }))
  }

  async type(oid: number, modifier: number): Promise<PostgresType> {
    const id = `${oid}/${modifier}`
    const type = this.#types.get(id) ?? (await this.#lookUp(oid, modifier))
    // Do not cache enums, because they can gain labels.
    if ((type.item ?? type).labels === undefined) this.#types.set(id, type)
    return type
  }

  async #lookUp(oid: number, modifier: number): Promise<PostgresType> {
    const [row] = await this.#client.rows(TYPE, [oid])
    // The WAL can refer to a type that has since been dropped.
    if (row === undefined) return { name: 'text', modifier: -1 }
    const [name, baseOid, baseModifier, itemOid, labels] = row
    if (baseOid !== '0') return this.type(Number(baseOid), Number(baseModifier))
    return {
      name: name!,
      modifier,
      ...(itemOid && { item: await this.type(Number(itemOid), modifier) }),
      ...(labels && { labels: JSON.parse(labels) as string[] }),
    }
  }
}

/** Decodes the precision and scale of a `numeric` from its type modifier. The scale is a signed 11-bit number. */
export function numericLimits(modifier: number): { precision: number; scale: number } | undefined {
  if (modifier < 4) return undefined
  return { precision: (modifier - 4) >> 16, scale: (((modifier - 4) & 0x7ff) ^ 1024) - 1024 }
}
