// @module-tag databases
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { SeededRandom } from '@ottla/platform/simulated'
import { expect, onTestFinished, test } from 'vitest'
import { queryTexts } from '../sql/database.ts'
import { doubleQuoted, singleQuoted } from '../sql/standard-sql.ts'
import { findPostgres, startPostgres } from '../testing/database-server.ts'
import { parseAddress, withConnection } from './address.ts'

const SESSION = `SELECT json_build_array(current_user, current_database(), current_setting('application_name'), current_setting('search_path'))`

test.skipIf(!findPostgres())('reaches the same session as psql with generated URLs', { timeout: 300_000 }, async () => {
  const random = new SeededRandom('addresses')
  const pick = <T>(items: readonly T[]) => items[Math.floor(random.float() * items.length)]!
  const word = () => `w${Array.from({ length: 6 }, () => pick([..."aZ9 +@/:?#&=%$!'.é"])).join('')}w`
  /** Leaves some of the characters unescaped that psql accepts in this part. */
  const spell = (text: string, allowed: string) =>
    Array.from(text, (one) =>
      allowed.includes(one) ? pick([one, encodeURIComponent(one)]) : encodeURIComponent(one),
    ).join('')
  const server = await startPostgres()
  onTestFinished(server.stop)
  await server.sql('postgres', 'CREATE DATABASE named')
  let database = 'named'
  for (let round = 0; round < 25; round++) {
    const [user, password, next] = [word(), word(), word()]
    await server.sql(
      'postgres',
      `CREATE ROLE ${doubleQuoted(user)} LOGIN PASSWORD ${singleQuoted(password)}; ALTER DATABASE ${doubleQuoted(database)} RENAME TO ${doubleQuoted(next)}`,
    )
    database = next
    const isInQuery = pick([true, false, false])
    const login = isInQuery ? pick(['', 'other:wrong@']) : `${spell(user, '+#&=$é')}:${spell(password, '+:?#&=$é')}@`
    const parameters = {
      application_name: word(),
      ...(isInQuery && { user, password }),
      ...pick([
        {},
        { sslmode: 'disable' },
        { sslmode: 'prefer', connect_timeout: '100' },
        { options: '-c search_path=sales' },
      ]),
    }
    const query = Object.entries(parameters).map(([name, value]) => `${name}=${spell(value, '+@/:?#$é')}`)
    const url = `${pick(['postgres', 'postgresql'])}://${login}127.0.0.1:${server.port}/${spell(database, '+:#&=$é')}?${query.join('&')}`
    const address = parseAddress(url)
    expect([address.host, address.port], url).toEqual(['127.0.0.1', server.port])
    const { stdout } = await promisify(execFile)(join(findPostgres()!, 'psql'), ['-XAtwc', SESSION, url], {
      env: { PGCLIENTENCODING: 'UTF8' },
    })
    expect(String(await withConnection(address, (connection) => queryTexts(connection, SESSION))), url).toBe(
      stdout.trim(),
    )
  }
})
