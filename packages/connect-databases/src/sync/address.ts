/** The databases that `ottla sync` copies from and to. */

import { resolve } from 'node:path'
import { ConfigError, type Properties } from '@ottla/connect'
import { parseJdbcUrl } from '../jdbc/jdbc-url.ts'
import type { Connection, ConnectionOptions, Dialect } from '../sql/database.ts'
import { translateParameters } from './address-parameters.ts'

export interface DatabaseAddress extends ConnectionOptions {
  readonly dialect: Dialect
  /** The JDBC URL, without the user and the password. */
  readonly jdbcUrl: string
}

const FORMS = 'postgresql://USER@HOST/DATABASE, mysql://USER@HOST/DATABASE, mariadb://USER@HOST/DATABASE or sqlite:FILE'
const PASSWORD_VARIABLES = { PostgreSQL: 'PGPASSWORD', MySQL: 'MYSQL_PWD', SQLite: '' }

/** Parses a URL as the databases' own tools or JDBC write it. An error never quotes it, because it may have a password. */
export function parseAddress(
  text: string,
  variables: Readonly<Record<string, string | undefined>> = {},
): DatabaseAddress {
  const bare = text.trim().replace(/^jdbc:/i, '')
  const file = /^sqlite:(?:\/\/)?(.+)/is.exec(bare)?.[1]
  if (file !== undefined) return toAddress(`jdbc:sqlite:file:${encodeURI(resolve(file)).replace(/\?/g, '%3F')}`)
  const [, scheme, rest = ''] = /^(postgres(?:ql)?|mysql2?|mariadb):\/\/(.*)$/is.exec(bare) ?? []
  // A password may have an unescaped @, / or #, which URL would take for its end. An @ in a parameter ends no login.
  const [, login = '', place, query = ''] =
    /^(?:([^/]*)@)?((?:\[[^\]]*\]|[^@/?:]*)(?::\d+)?\/[^?@]+)(?:\?([\w-]+=.*))?$/s.exec(rest) ??
    /^(?:(.*)@)?([^@/?]*\/[^?]+)(?:\?(.*))?$/s.exec(rest) ??
    []
  if (scheme === undefined || place === undefined) throw new ConfigError(`the address is not of the form ${FORMS}`)
  const start = `jdbc:${scheme
    .toLowerCase()
    .replace(/^postgres$/, 'postgresql')
    .replace('2', '')}://${place}`
  const { dialect, parameters: given } = parseJdbcUrl(`${start}?${query}`)
  const [name, ...secret] = login.split(':').map(decodeLeniently)
  const user = name || given.get('user')
  if (!user) throw new ConfigError(`the address names no user; write it as ${scheme}://USER@HOST/DATABASE`)
  const password = secret.join(':') || given.get('password') || variables[PASSWORD_VARIABLES[dialect.name]]
  const others = new URLSearchParams(
    [...translateParameters(dialect, given)].filter(([one]) => one !== 'user' && one !== 'password'),
  )
  return toAddress(others.size === 0 ? start : `${start}?${others}`, user, password)
}

function decodeLeniently(text: string): string {
  return text.replace(/(%[\da-f]{2})+/gi, (escaped) => Buffer.from(escaped.replaceAll('%', ''), 'hex').toString())
}

function toAddress(jdbcUrl: string, user?: string, password?: string): DatabaseAddress {
  return { ...parseJdbcUrl(jdbcUrl), jdbcUrl, user, password }
}

/** Returns the database that a JDBC sink writes. */
export function addressOfSink(settings: Properties): DatabaseAddress {
  return toAddress(settings['connection.url']!, settings['connection.username'], settings['connection.password'])
}

export function describeAddress({ dialect, host, port, database }: DatabaseAddress): string {
  return dialect.name === 'SQLite' ? database : `${host}:${port}/${database}`
}

export async function withConnection<T>(
  address: DatabaseAddress,
  work: (connection: Connection) => Promise<T>,
): Promise<T> {
  const connection = await address.dialect.connect(address)
  try {
    return await work(connection)
  } finally {
    await connection.close()
  }
}
