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
  const url = scheme === undefined ? undefined : parseUrl(rest)
  if (url === undefined) throw new ConfigError(`the address is not of the form ${FORMS}`)
  const kind = scheme!
    .toLowerCase()
    .replace(/^postgres$/, 'postgresql')
    .replace('2', '')
  const start = `jdbc:${kind}://${url.host}${url.pathname}`
  // For psql, unlike JDBC, a plus sign is not a space.
  const isPsql = kind === 'postgresql' && bare === text.trim()
  const { dialect, parameters: given } = parseJdbcUrl(start + (isPsql ? url.search.replaceAll('+', '%2B') : url.search))
  const user = given.get('user') || decodeLeniently(url.username)
  if (!user) throw new ConfigError(`the address names no user; write it as ${scheme}://USER@HOST/DATABASE`)
  const password = given.get('password') || decodeLeniently(url.password) || variables[PASSWORD_VARIABLES[dialect.name]]
  const others = new URLSearchParams(
    [...translateParameters(dialect, given)].filter(([one]) => one !== 'user' && one !== 'password'),
  )
  return toAddress(others.size === 0 ? start : `${start}?${others}`, user, password)
}

/** People paste passwords with an unescaped / or ?, so the login ends at the last @ if the address makes no sense otherwise. */
function parseUrl(rest: string): URL | undefined {
  const [strict, lenient] = [/^[^/]*@/, /^.*@/s]
    .map((login) => rest.replace(login, (text) => text.replace(/[/?]/g, encodeURIComponent)))
    .map((text) => `database://${text.replaceAll('#', '%23').replace(/^([^/]*@)\//, '$1localhost/')}`)
    .map((text) => (URL.canParse(text) ? new URL(text) : undefined))
    .map((url) => (url !== undefined && url.pathname.length > 1 ? url : undefined))
  const isPlain = strict !== undefined && !strict.pathname.includes('@') && /^($|\?[\w-]+=)/.test(strict.search)
  return isPlain ? strict : (lenient ?? strict)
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
