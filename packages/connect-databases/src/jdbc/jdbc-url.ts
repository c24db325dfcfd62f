import { ConfigError } from '@ottla/connect'
import { mysql } from '../mysql/mysql-dialect.ts'
import { postgres } from '../postgres/postgres-dialect.ts'
import type { Dialect } from '../sql/database.ts'
import { sqlite } from '../sqlite/sqlite-dialect.ts'

export interface JdbcUrl {
  readonly dialect: Dialect
  readonly host: string
  readonly port: number
  readonly database: string
  /** The URL's query parameters, keyed by lower-case name. */
  readonly parameters: ReadonlyMap<string, string>
}

const servers: ReadonlyMap<string, { readonly dialect: Dialect; readonly port: number }> = new Map([
  ['postgresql', { dialect: postgres, port: 5432 }],
  ['mysql', { dialect: mysql, port: 3306 }],
  ['mariadb', { dialect: mysql, port: 3306 }],
])

/** Parses a JDBC URL. A ConfigError never quotes the URL, because it may contain a password. */
export function parseJdbcUrl(url: string): JdbcUrl {
  const [, scheme = '', place = '', query = ''] = /^jdbc:(\w+):([^?]*)(?:\?(.*))?$/is.exec(url) ?? []
  const parameters = new Map(query.split('&').filter(Boolean).map(parameterOf))
  if (scheme.toLowerCase() === 'sqlite')
    return { dialect: sqlite, host: '', port: 0, database: fileOf(place), parameters }
  const server = servers.get(scheme.toLowerCase())
  if (server === undefined)
    throw invalid(
      'it has to start with jdbc:postgresql:, jdbc:mysql:, jdbc:mariadb: or jdbc:sqlite:. Other databases need a Java worker: docs/connect/java.md',
    )
  const [, address = '', database = place] = /^\/\/([^/]*)\/?(.*)$/s.exec(place)?.slice() ?? []
  if (address.includes('@')) throw invalid('set the user in connection.user or in the ?user= parameter')
  if (address.includes(',') || /^\w+:\/\//.test(place)) throw invalid('it can name only one host')
  const [whole, bracketed, named, port] = /^(?:\[([^\]]+)\]|([^:]*))(?::(\d{1,5}))?$/.exec(address) ?? []
  if (whole === undefined || Number(port) > 65_535) throw invalid('its port has to be a number up to 65535')
  const host = bracketed ?? (named || 'localhost')
  return { dialect: server.dialect, host, port: Number(port ?? server.port), database: decoded(database), parameters }
}

function fileOf(place: string): string {
  const path = /^file:/.test(place) ? decoded(place.replace(/^file:(\/\/(?=\/))?/, '')) : place
  if (path === '' || path === ':memory:')
    throw invalid('it has to name a file, because each task has its own connection')
  if (/^\w+:\/\//.test(path)) throw invalid('it has to name a local file')
  return path
}

function parameterOf(pair: string): [string, string] {
  const [name = '', ...value] = pair.split('=')
  return [name.toLowerCase(), decoded(value.join('=').replaceAll('+', ' '))]
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    throw invalid('a percent sign in it has to be written as %25')
  }
}

function invalid(reason: string): ConfigError {
  return new ConfigError(`connection.url is not a valid JDBC URL: ${reason}`)
}
