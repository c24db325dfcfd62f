import { randomInt } from 'node:crypto'
import { findFilterProblem } from '../cdc/mysql/server/server-state.ts'
import { mysql } from '../mysql/mysql-dialect.ts'
import { backQuoted } from '../mysql/mysql-text.ts'
import { type Connection, queryTexts, quoteTable } from '../sql/database.ts'
import {
  escapePattern,
  findRejection,
  formatUrl,
  type Obstacle,
  placeSettings,
  type ServerKind,
} from './server-kind.ts'

const TABLES = `SELECT table_schema, table_name, table_rows FROM information_schema.tables
  WHERE table_schema = DATABASE() AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') ORDER BY 2`
const KEYS = `SELECT table_name, column_name FROM information_schema.statistics
  WHERE table_schema = DATABASE() AND index_name = 'PRIMARY' ORDER BY seq_in_index`

/** The values that the binlog needs. A server that lacks a variable behaves as if it had that value. */
const REQUIRED_VARIABLES = { binlog_format: 'ROW', binlog_row_image: 'FULL', binlog_row_value_options: '' }
/** MariaDB lists some privileges under newer names. */
const OTHER_NAMES: Readonly<Record<string, string>> = {
  'REPLICATION CLIENT': 'BINLOG MONITOR',
  'REPLICATION SLAVE': 'REPLICATION REPLICA',
}
const TLS_MODES: Readonly<Record<string, string>> = {
  prefer: 'preferred',
  require: 'required',
  disable: 'disabled',
  'verify-ca': 'verify_ca',
  'verify-full': 'verify_identity',
}

async function isMariadb(connection: Connection): Promise<boolean> {
  return /mariadb/i.test(String(await queryTexts(connection, 'SELECT VERSION()')))
}

/** Checks privileges on the connection's database, or on the whole server. */
async function checkPrivileges(
  connection: Connection,
  needed: readonly string[],
  scope: 'database' | 'server',
): Promise<Obstacle[]> {
  const [[account = '', database = ''] = []] = await queryTexts(connection, 'SELECT CURRENT_USER(), DATABASE()')
  const granted = (await queryTexts(connection, 'SHOW GRANTS')).flatMap(([line = '']) => {
    const [, names = '', pattern] = /^GRANT (.*?) ON (?:\*|[`"](.*)[`"])\.\* TO /.exec(line) ?? []
    const applies = pattern === undefined || (scope === 'database' && matchesLike(database, pattern))
    return applies ? names.split(', ') : []
  })
  const missing = needed.filter(
    (name) => ![name, OTHER_NAMES[name], 'ALL PRIVILEGES'].some((one) => granted.includes(one!)),
  )
  if (missing.length === 0) return []
  const user = account
    .split(/@(?=[^@]*$)/)
    .map(backQuoted)
    .join('@')
  const statement = `GRANT ${missing.join(', ')} ON ${scope === 'server' ? '*' : backQuoted(database)}.* TO ${user};`
  return [{ problem: `${account} lacks privileges on the ${scope}`, statements: [statement] }]
}

/** A user who may not see the filters lacks a privilege that is reported by itself. */
async function checkFilters(connection: Connection, database: string): Promise<Obstacle[]> {
  let status: string[] = []
  // MySQL 8.4 has only the second of these statements.
  for (const sql of ['SHOW MASTER STATUS', 'SHOW BINARY LOG STATUS'])
    if (status.length === 0)
      await findRejection(async () => {
        status = (await queryTexts(connection, sql))[0] ?? []
      })
  const problem = findFilterProblem(status, database)
  return problem === undefined
    ? []
    : [{ problem, statements: ['-- change that option in my.cnf, and restart the server'] }]
}

function matchesLike(name: string, pattern: string): boolean {
  const wildcards: Readonly<Record<string, string>> = { '%': '.*', _: '.' }
  const source = pattern.replace(/\\?./g, (part) => wildcards[part] ?? escapePattern(part.at(-1)!))
  return new RegExp(`^${source}$`).test(name)
}

export const mysqlKind: ServerKind = {
  parameters: ['sslmode', 'allowpublickeyretrieval', 'sslrootcert'],

  async listTables(connection) {
    const keys = new Map<string, string[]>()
    for (const [table = '', column = ''] of await queryTexts(connection, KEYS))
      keys.set(table, [...(keys.get(table) ?? []), column])
    return (await queryTexts(connection, TABLES)).map(([schema = '', name = '', rows]) => ({
      schema,
      name,
      key: keys.get(name) ?? [],
      estimatedRows: Number(rows),
    }))
  },

  from: async (_connection, table) => quoteTable(mysql, table),

  identify: async (connection) =>
    String(await queryTexts(connection, 'SELECT @@hostname, @@port, @@datadir, DATABASE()')),

  async checkSource(connection, _tables, { address }) {
    const variables = new Map(
      (await queryTexts(connection, "SHOW GLOBAL VARIABLES LIKE '%bin%'")) as [string, string][],
    )
    const obstacles: Obstacle[] = []
    if (variables.get('log_bin') !== 'ON')
      obstacles.push({
        problem: 'the binlog is off',
        statements: ['-- add log_bin to the section [mysqld] of my.cnf, and restart the server'],
      })
    const [set, note] = (await isMariadb(connection))
      ? ['SET GLOBAL', 'also set it in my.cnf, and reconnect']
      : ['SET PERSIST', 'then reconnect']
    for (const [name, wanted] of Object.entries(REQUIRED_VARIABLES)) {
      const value = variables.get(name) ?? wanted
      if (value.toUpperCase() !== wanted)
        obstacles.push({
          problem: `${name} is ${value}`,
          statements: [`${set} ${name} = '${wanted}'; -- ${note} the applications`],
        })
    }
    return [
      ...obstacles,
      ...(await checkFilters(connection, address.database)),
      ...(await checkPrivileges(connection, ['SELECT', 'LOCK TABLES'], 'database')),
      ...(await checkPrivileges(connection, ['REPLICATION SLAVE', 'REPLICATION CLIENT'], 'server')),
    ]
  },

  checkTarget: (connection) =>
    checkPrivileges(connection, ['SELECT', 'INSERT', 'UPDATE', 'DELETE', 'CREATE', 'DROP', 'ALTER'], 'database'),

  async settingsFor(connection, { address, topicPrefix, kafka }) {
    const { 'bootstrap.servers': servers, ...login } = kafka
    const history = 'schema.history.internal'
    const [mode, retrieves] = this.parameters.map((name) => address.parameters.get(name)?.toLowerCase())
    const authority = address.parameters.get('sslrootcert')
    const className = (await isMariadb(connection)) ? 'mariadb.MariaDbConnector' : 'mysql.MySqlConnector'
    return {
      'connector.class': `io.debezium.connector.${className}`,
      ...placeSettings(address),
      'database.include.list': escapePattern(address.database),
      ...(mode && { 'database.ssl.mode': TLS_MODES[mode] ?? mode }),
      ...(authority && { 'database.ssl.truststore': authority }),
      ...(retrieves && { 'database.allowPublicKeyRetrieval': retrieves }),
      'database.server.id': String(randomInt(2 ** 20, 2 ** 31)),
      'include.schema.changes': 'false',
      'bigint.unsigned.handling.mode': 'precise',
      [`${history}.kafka.topic`]: `${topicPrefix}-history`,
      [`${history}.kafka.bootstrap.servers`]: servers,
      ...Object.fromEntries(
        ['producer', 'consumer'].flatMap((role) =>
          Object.entries(login).map(([name, value]) => [`${history}.${role}.${name}`, value]),
        ),
      ),
    }
  },

  urlOf: (settings) =>
    formatUrl('mysql', settings, settings['database.include.list']!.replace(/\\(.)/g, '$1'), {
      sslmode: settings['database.ssl.mode'],
      sslrootcert: /\.(jks|p12|pfx)$/i.test(settings['database.ssl.truststore'] ?? '')
        ? undefined
        : settings['database.ssl.truststore'],
      allowPublicKeyRetrieval: settings['database.allowPublicKeyRetrieval'],
    }),
}
