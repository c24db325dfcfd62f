/** Tries what the source connector will do. Roles say too little, because each hosted service has its own rules. */
import { PostgresClient } from '../postgres/postgres-client.ts'
import { postgres } from '../postgres/postgres-dialect.ts'
import { quoteTable } from '../sql/database.ts'
import { doubleQuoted } from '../sql/standard-sql.ts'
import type { DatabaseAddress } from './address.ts'
import { findRejection, type Obstacle, type SourceTable } from './server-kind.ts'

const DENIED = '42501'
const PUBLISH = 'CREATE PUBLICATION ottla_trial'
const TABLE = `SELECT pg_get_userbyid(relowner), pg_has_role(relowner, 'USAGE'), has_schema_privilege(n.oid, 'USAGE'),
    (SELECT rolsuper FROM pg_roles WHERE oid = relowner)
  FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = $1 AND relname = $2`

export async function tryReplication(address: DatabaseAddress, user: string, isRds: boolean): Promise<Obstacle[]> {
  const error = await findRejection(async () => {
    const client = await PostgresClient.open(address, { isReplication: true })
    await client.query('IDENTIFY_SYSTEM').finally(() => client.close())
  })
  if (error === undefined) return []
  if (error.code !== DENIED)
    return [
      {
        problem: `the log cannot be read: ${error.message}. If this is a pooler, use the server's own address`,
        statements: [],
      },
    ]
  const role = doubleQuoted(user)
  const statement = isRds ? `GRANT rds_replication TO ${role};` : `ALTER ROLE ${role} REPLICATION;`
  return [{ problem: `${user} may not read the log`, statements: [statement] }]
}

/** Every trial is rolled back. A table that is locked counts as allowed; the connector reports it if it is not. */
export async function tryPublishing(
  address: DatabaseAddress,
  user: string,
  tables: readonly SourceTable[],
): Promise<Obstacle[]> {
  const client = await PostgresClient.open(address, { hasSession: false })
  const isDenied = async (sql: string) => {
    const error = await findRejection(() => client.query(`BEGIN; SET LOCAL lock_timeout = '100ms'; ${sql}`))
    await client.query('ROLLBACK')
    return error?.code === DENIED
  }
  try {
    const role = doubleQuoted(user)
    const mayCreate = !(await isDenied(PUBLISH))
    const grant = `GRANT CREATE ON DATABASE ${doubleQuoted(address.database)} TO ${role};`
    const denied = new Map<string, string[]>()
    for (const table of tables) {
      const [name, isPublished] = [quoteTable(postgres, table), table.key.length > 0]
      const publish = isPublished && mayCreate ? `${PUBLISH} FOR TABLE ONLY ${name}` : ''
      const isRejected = await isDenied(`SELECT * FROM ONLY ${name} LIMIT 0; ${publish}`)
      if (!isRejected && mayCreate) continue
      const [[owner, isOwner, mayUse, isSuperuser] = []] = await client.rows(TABLE, [table.schema, table.name])
      const lacksOwner = isPublished && isOwner === 'f'
      if (!isRejected && !lacksOwner) continue
      // Nobody should have to give the sync a superuser's role, and on a hosted service nobody can.
      const own =
        isSuperuser === 't' ? `ALTER TABLE ${name} OWNER TO ${role};` : `GRANT ${doubleQuoted(owner ?? '')} TO ${role};`
      const statements = [
        ...(mayUse === 'f' ? [`GRANT USAGE ON SCHEMA ${doubleQuoted(table.schema)} TO ${role};`] : []),
        lacksOwner ? own : `GRANT SELECT ON ${name} TO ${role};`,
      ]
      denied.set(`${table.schema}.${table.name}`, statements)
    }
    const names = [...denied.keys()]
    const problem = `${user} may not read or publish ${names.join(', ')}; add --exclude ${names.join(',')}, or let the owner run`
    return [
      ...(mayCreate ? [] : [{ problem: `${user} may not create a publication`, statements: [grant] }]),
      ...(denied.size === 0 ? [] : [{ problem, statements: [...new Set([...denied.values()].flat())] }]),
    ]
  } finally {
    await client.close()
  }
}
