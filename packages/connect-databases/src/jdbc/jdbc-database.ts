import {
  ConfigError,
  type ConnectorContext,
  originalSetting,
  type SettingProblems,
  type SettingsOf,
  type SettingWarning,
} from '@ottla/connect'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { z } from 'zod'
import type { Connection, ConnectionOptions, Dialect } from '../sql/database.ts'
import { pause } from '../sql/pause.ts'
import { choice, timeZone } from '../sql/settings.ts'
import { isTransient, SqlError } from '../sql/sql-error.ts'
import { parseJdbcUrl } from './jdbc-url.ts'

const RETRY_LIMITS = ['connection.attempts', 'max.retries', 'query.retry.attempts']

/** The release of Confluent's JDBC connectors whose settings these connectors follow. */
export const JDBC_VERSION = '10.9.0'

export const connectionSettings = {
  'connection.url': z.string().describe('A JDBC URL for PostgreSQL, MySQL, MariaDB or SQLite.'),
  'connection.user': z.string().optional().describe('The database user.'),
  'connection.password': z.string().optional().meta({ description: "The user's password.", isSecret: true }),
  'connection.attempts': z
    .int32()
    .min(1)
    .default(3)
    .describe(
      'The number of connection attempts before a failure is reported. It applies if the config sets it or another limit of retries.',
    ),
  'connection.backoff.ms': z.int().min(0).default(10_000).describe('The delay between connection attempts.'),
  'dialect.name': z.string().default('').describe('Accepted for compatibility. The URL determines the dialect.'),
  'db.timezone': timeZone().describe('The time zone for timestamp columns that do not store one.'),
  'quote.sql.identifiers': choice(['always', 'never'], 'always').describe(
    'Whether table and column names are treated as quoted. With never, PostgreSQL folds them to lower case.',
  ),
}

const { fixed, supported, unsupported } = originalSetting

/** The settings of both of Confluent's JDBC connectors that `connectionSettings` does not declare. */
export const otherConnectionSettings = {
  'connection.*': supported('A driver parameter, as in the URL. One that is not used causes a warning.'),
  'date.calendar.system': fixed('PROLEPTIC_GREGORIAN', 'Dates before 1582 do not use the Julian calendar.'),
  'jdbc.credentials.provider.class': fixed(
    'io.confluent.connect.jdbc.util.DefaultJdbcCredentialsProvider',
    'Use a config provider for connection.password.',
  ),
  'jdbc.credentials.provider.*': unsupported('Use a config provider for connection.password.'),
}

const TLS_PARAMETERS = 'sslmode sslrootcert serversslcert sslcert sslkey sslpassword'

/** The driver parameters that each dialect reads, in lower case. */
export const usedParameters: Readonly<Record<Dialect['name'], string>> = {
  PostgreSQL: `user password ${TLS_PARAMETERS} ssl currentschema options applicationname connecttimeout sockettimeout preparethreshold`,
  MySQL: `user password ${TLS_PARAMETERS} usessl requiressl verifyservercertificate allowpublickeyretrieval connecttimeout zerodatetimebehavior`,
  SQLite: 'busy_timeout',
}

/** Warns of the driver parameters that have no effect. Most of them only tune a Java driver. */
export function parameterWarnings(settings: ConnectionSettings, context: ConnectorContext): SettingWarning[] {
  const { dialect, options } = new JdbcDatabase(settings, context)
  const used = usedParameters[dialect.name].split(' ')
  const parameters = [...options.parameters.keys()].filter(
    (name) => !used.includes(name) && !Object.hasOwn(connectionSettings, `connection.${name}`),
  )
  const message = `These driver parameters have no effect: ${parameters.join(', ')}.`
  return parameters.length > 0 ? [{ setting: 'connection.url', message }] : []
}

export type ConnectionSettings = SettingsOf<typeof connectionSettings>

export function urlProblems(settings: ConnectionSettings): SettingProblems {
  try {
    parseJdbcUrl(settings['connection.url'])
    return {}
  } catch (error) {
    if (error instanceof ConfigError) return { 'connection.url': error.message }
    throw error
  }
}

/**
 * The database that a connector's settings refer to. It connects lazily, and reconnects on first use after
 * `disconnect`.
 */
export class JdbcDatabase {
  readonly dialect: Dialect
  readonly zone: TimeZone
  readonly options: ConnectionOptions
  readonly #settings: ConnectionSettings
  readonly #context: ConnectorContext
  #connection: Connection | undefined

  constructor(
    settings: ConnectionSettings,
    context: ConnectorContext,
    more: Pick<ConnectionOptions, 'isolation' | 'mayCreate' | 'keepsZero'> = {},
  ) {
    const { dialect, parameters: inUrl, ...place } = parseJdbcUrl(settings['connection.url'])
    const passedOn = Object.entries(context.properties).flatMap(([name, value]) =>
      name.startsWith('connection.') && value
        ? [[name.slice('connection.'.length).toLowerCase(), value.trim()] as const]
        : [],
    )
    const parameters = new Map([...passedOn, ...inUrl])
    const user = settings['connection.user'] || parameters.get('user')
    const password = settings['connection.password'] || parameters.get('password')
    this.dialect = dialect
    this.zone = TimeZone.of(settings['db.timezone'])
    this.options = { ...place, ...more, user, password, parameters }
    this.#settings = settings
    this.#context = context
  }

  /** The worker repeats failed calls. Only a limit that the user has set counts in rounds of `connection.attempts`. */
  get #attempts(): number {
    const isLimited = RETRY_LIMITS.some((name) => this.#context.properties[name] !== undefined)
    return isLimited ? this.#settings['connection.attempts'] : 1
  }

  get isConnected(): boolean {
    return this.#connection !== undefined
  }

  /** Converts a table or column name from the settings or a record to the name that the database stores. */
  storedName(name: string): string {
    return this.dialect.storedName(name, this.#settings['quote.sql.identifiers'] === 'always')
  }

  async connection({ attempts = this.#attempts } = {}): Promise<Connection> {
    const { logger, signal } = this.#context
    for (let attempt = 1; this.#connection === undefined; attempt += 1) {
      if (signal.aborted) throw new SqlError('the task is stopping', { kind: 'transient' })
      try {
        this.#connection = await this.dialect.connect(this.options)
      } catch (error) {
        if (!isTransient(error) || attempt >= attempts) throw error
        logger.warn({ error, attempt }, 'could not connect to the database; retrying')
        await pause(this.#context, this.#settings['connection.backoff.ms'])
      }
    }
    return this.#connection
  }

  async disconnect(): Promise<void> {
    const connection = this.#connection
    this.#connection = undefined
    await connection?.close()
  }
}
