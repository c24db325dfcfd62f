import { setTimeout as delay } from 'node:timers/promises'
import { ConfigError } from '@ottla/connect'
import { tableKeyOf } from '../postgres/key-columns.ts'
import { postgres } from '../postgres/postgres-dialect.ts'
import { type Connection, queryTexts, quoteTable } from '../sql/database.ts'
import { doubleQuoted, singleQuoted } from '../sql/standard-sql.ts'
import { tryPublishing, tryReplication } from './postgres-trials.ts'
import { escapePattern, formatUrl, type Obstacle, placeSettings, type ServerKind } from './server-kind.ts'

const TLS_PARAMETERS = ['sslmode', 'sslrootcert', 'sslcert', 'sslkey', 'sslpassword']
const RELEASE_ATTEMPTS = 100
const RELEASE_POLL_MS = 200
const RESTART = '-- and then restart PostgreSQL'

const TABLES = `SELECT n.nspname, c.relname, greatest(c.reltuples, 0),
    (SELECT json_agg(a.attname) FROM pg_attribute a WHERE a.attrelid = c.oid AND a.attnum = ANY (k.numbers))
  FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  LEFT JOIN LATERAL ${tableKeyOf('c.oid')} k ON true
  WHERE c.relkind IN ('r', 'p') AND c.relpersistence = 'p' AND NOT c.relispartition AND n.nspname !~ '^pg_' AND n.nspname <> 'information_schema'
  ORDER BY 1, 2`

const SERVER = `SELECT current_user, current_setting('wal_level'), pg_is_in_recovery(),
    rolsuper, to_regrole('rds_replication') IS NOT NULL,
    current_setting('max_replication_slots'), (SELECT count(*) FROM pg_replication_slots),
    current_setting('max_wal_senders'), (SELECT count(*) FROM pg_stat_replication)
  FROM pg_roles WHERE rolname = current_user`

const findSlot = (connection: Connection, slot: string) =>
  queryTexts(connection, `SELECT active FROM pg_replication_slots WHERE slot_name = ${singleQuoted(slot)}`)
const dropSlot = (slot: string) => `SELECT pg_drop_replication_slot(${singleQuoted(slot)})`

export const postgresKind: ServerKind = {
  parameters: [...TLS_PARAMETERS, 'currentschema'],

  async listTables(connection) {
    return (await queryTexts(connection, TABLES)).map(([schema = '', name = '', rows, key]) => ({
      schema,
      name,
      key: JSON.parse(key || '[]') as string[],
      estimatedRows: Number(rows),
    }))
  },

  async from(connection, table) {
    const name = quoteTable(postgres, table)
    const [[kind] = []] = await queryTexts(
      connection,
      `SELECT relkind FROM pg_class WHERE oid = to_regclass(${singleQuoted(name)})`,
    )
    // The children of a table with inheritance have their own copies. Partitions do not.
    return kind === 'p' ? name : `ONLY ${name}`
  },

  async identify(connection) {
    return String(
      await queryTexts(connection, 'SELECT extract(epoch FROM pg_postmaster_start_time()), current_database()'),
    )
  },

  async checkSource(connection, tables, { address, slot, exists }) {
    const [[name = '', walLevel, isStandby, isSuperuser, isRds, ...counts] = []] = await queryTexts(connection, SERVER)
    const obstacles: Obstacle[] = []
    const add = (problem: string, ...statements: string[]) => obstacles.push({ problem, statements })
    const set = (setting: string, value: string | number) => {
      const parameter = setting === 'wal_level' ? 'rds.logical_replication to 1' : `${setting} to ${value}`
      if (isRds === 't') return [`-- set ${parameter} in the parameter group, and reboot the instance`]
      const hosted =
        isSuperuser === 't' ? [] : ["-- on a hosted service, change that in the service's settings instead"]
      return [`ALTER SYSTEM SET ${setting} = ${value};`, RESTART, ...hosted]
    }
    if (isStandby === 't') add('the server is a standby, where no publication can be created; copy from the primary')
    if (walLevel !== 'logical') add(`wal_level is ${walLevel}`, ...set('wal_level', 'logical'))
    for (const [index, setting] of ['max_replication_slots', 'max_wal_senders'].entries()) {
      const [limit = 0, used = 0] = counts.slice(2 * index).map(Number)
      if (!exists && used >= limit) add(`${setting} (${limit}) leaves no room`, ...set(setting, limit + 4))
    }
    if (!exists && (await findSlot(connection, slot)).length > 0)
      add(
        `the replication slot ${slot} exists; choose another name, or drop it if nothing uses it`,
        `${dropSlot(slot)};`,
      )
    return [
      ...obstacles,
      ...(await tryReplication(address, name, isRds === 't')),
      ...(await tryPublishing(address, name, tables)),
    ]
  },

  async checkTarget(connection) {
    const [[user = '', schema = '', mayCreate] = []] = await queryTexts(
      connection,
      "SELECT current_user, current_schema(), has_schema_privilege(current_schema(), 'CREATE')",
    )
    if (mayCreate === 't') return []
    const statement = `GRANT USAGE, CREATE ON SCHEMA ${doubleQuoted(schema || 'public')} TO ${doubleQuoted(user)};`
    return [{ problem: `${user} may not create tables`, statements: [statement] }]
  },

  async settingsFor(connection, { address, slot }) {
    const path = address.parameters.get('currentschema')
    const schemas = path ? (await queryTexts(connection, 'SELECT unnest(current_schemas(false))')).flat() : []
    if (path && schemas.length === 0) throw new ConfigError(`the source has no schema ${path} that the user may use`)
    const version = Number(await queryTexts(connection, "SELECT current_setting('server_version_num')"))
    const tls = TLS_PARAMETERS.filter((name) => address.parameters.has(name))
    return {
      'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
      ...placeSettings(address),
      'database.dbname': address.database,
      ...Object.fromEntries(tls.map((name) => [`database.${name}`, address.parameters.get(name)])),
      ...(path && { 'schema.include.list': schemas.map(escapePattern).join(',') }),
      'plugin.name': 'pgoutput',
      'slot.name': slot,
      ...(version >= 170_000 && { 'slot.failover': 'true' }),
      'publication.name': slot,
      'publication.autocreate.mode': 'filtered',
      'publish.via.partition.root': 'true',
      'interval.handling.mode': 'string',
    }
  },

  urlOf(settings) {
    const tls = Object.fromEntries(TLS_PARAMETERS.map((name) => [name, settings[`database.${name}`]]))
    return formatUrl('postgresql', settings, settings['database.dbname']!, tls)
  },

  async release(connection, { 'slot.name': slot = '', 'publication.name': publication = '' }) {
    // The server needs a moment to notice that the connector has gone.
    for (let attempt = 0; attempt < RELEASE_ATTEMPTS && String(await findSlot(connection, slot)) === 't'; attempt++)
      await delay(RELEASE_POLL_MS)
    if ((await findSlot(connection, slot)).length > 0) await connection.write([{ sql: dropSlot(slot) }])
    await connection.write([{ sql: `DROP PUBLICATION IF EXISTS ${doubleQuoted(publication)}` }])
  },
}
