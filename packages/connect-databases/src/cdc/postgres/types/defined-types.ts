/** Reads the definitions of enums, composite types, domains and collations. */
import {
  COLLATION_OPTIONS,
  type Collation,
  type DeclaredTypes,
  type DefinedType,
  OWN_COLLATION,
} from '../../../postgres/declared-types.ts'
import type { PostgresClient } from '../../../postgres/postgres-client.ts'

/** The server's own types have lower OIDs. */
const FIRST_USER_OID = 16_384

const selectUse = (
  type: string,
  modifier: string,
) => `(SELECT json_build_object('oid', u.oid::int8, 'isArray', u.oid <> w.oid,
    'sql', CASE WHEN u.typtype IN ('b', 'r', 'm') AND u.typname !~ '^(char$|reg)' THEN format_type(w.oid, ${modifier}) END)
  FROM pg_type w LEFT JOIN pg_type i ON i.oid = w.typelem AND i.typarray = w.oid JOIN pg_type u ON u.oid = coalesce(i.oid, w.oid)
  WHERE w.oid = ${type})`

/** A type is named like the copy of a table. The type of a table's rows has to leave its name to that copy. */
const DEFINITIONS = `SELECT t.typarray, json_build_object('oid', t.oid::int8,
    'name', concat_ws('_', nullif(nspname, 'public'), t.typname, (SELECT 'row' FROM pg_class WHERE oid = t.typrelid AND relkind <> 'c')),
    'kind', CASE t.typtype WHEN 'e' THEN 'enum' WHEN 'c' THEN 'composite' ELSE 'domain' END,
    'members', coalesce(CASE t.typtype
      WHEN 'e' THEN (SELECT json_agg(json_build_object('id', oid::int8, 'name', enumlabel) ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = t.oid)
      WHEN 'c' THEN (SELECT json_agg(json_build_object('id', attnum, 'name', attname, 'type', ${selectUse('atttypid', 'atttypmod')},
          'collation', ${OWN_COLLATION}) ORDER BY attnum)
        FROM pg_attribute WHERE attrelid = t.typrelid AND attnum > 0 AND NOT attisdropped)
      ELSE json_build_array(json_build_object('id', 0, 'name', '', 'type', ${selectUse('t.typbasetype', 't.typtypmod')})) END, '[]'))
  FROM pg_type t JOIN pg_namespace n ON n.oid = t.typnamespace
  WHERE t.typtype IN ('e', 'c', 'd') AND t.oid = ANY (ARRAY(SELECT unnest(ARRAY[oid, typelem]) FROM pg_type WHERE oid = ANY ($1::oid[])))`

const COLUMNS = `SELECT floor(extract(epoch FROM now()) * 1000), json_agg(json_build_array(attname,
    ${selectUse('atttypid', 'atttypmod')}::jsonb || jsonb_build_object('collation', ${OWN_COLLATION})))
  FROM pg_attribute WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped`

const COLLATIONS = `SELECT json_build_object('oid', l.oid::int8, 'isBuiltIn', nspname = 'pg_catalog',
    'name', concat_ws('_', nullif(nullif(nspname, 'public'), 'pg_catalog'), collname), 'options', ${COLLATION_OPTIONS})
  FROM pg_collation l JOIN pg_namespace n ON n.oid = collnamespace WHERE l.oid = ANY ($1::oid[])`

/** Leaves out null collations, so that a type without one keeps the digest that release 0.6 has stored. */
const parse = (json: string): unknown =>
  JSON.parse(json, (key, value) => (key === 'collation' && value === null ? undefined : value))

const listUsed = ({ members }: DefinedType) => members.flatMap(({ type }) => type?.oid ?? [])

/** Returns a function that lists the definitions that one of these types needs, with each after those that it uses. */
export async function readDefinedTypes(
  client: PostgresClient,
  oids: readonly number[],
): Promise<(oid: number) => DefinedType[]> {
  const found = new Map<number, DefinedType>()
  const isMissing = (oid: number) => oid >= FIRST_USER_OID && !found.has(oid)
  for (let missing = oids.filter(isMissing); missing.length > 0;) {
    const types = (await client.rows(DEFINITIONS, [`{${missing}}`])).map(([arrayOid, json]) => {
      const type = parse(json!) as DefinedType
      found.set(type.oid, type).set(Number(arrayOid), type)
      return type
    })
    missing = types.flatMap(listUsed).filter(isMissing)
  }
  return function listNeeded(oid: number): DefinedType[] {
    const type = found.get(oid)
    return type === undefined ? [] : [...new Set(listUsed(type).flatMap(listNeeded)), type]
  }
}

export async function readDeclaredTypes(
  client: PostgresClient,
  tableOid: number,
): Promise<Omit<DeclaredTypes, 'origin'>> {
  const [[timeMs, json] = []] = await client.rows(COLUMNS, [tableOid])
  const columns = parse(json ?? '[]') as DeclaredTypes['columns']
  const oids = columns.map(([, { oid }]) => oid)
  const types = [...new Set(oids.flatMap(await readDefinedTypes(client, oids)))]
  const uses = [...columns.map(([, use]) => use), ...types.flatMap(({ members }) => members)]
  const collated = uses.flatMap(({ collation }) => collation ?? [])
  const rows = collated.length === 0 ? [] : await client.rows(COLLATIONS, [`{${collated}}`])
  return { timeMs: Number(timeMs), columns, types, collations: rows.map(([row]) => JSON.parse(row!) as Collation) }
}
