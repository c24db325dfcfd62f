// @module-tag databases
import pg from 'pg'
import { describe, expect, it, vi } from 'vitest'
import { findPostgres, startPostgres } from '../testing/database-server.ts'
import { PostgresConnection } from './postgres-connection.ts'

describe.skipIf(findPostgres() === undefined)('behind a pooler', () => {
  it('writes to the table that it names, although its session changes between transactions', async ({
    onTestFinished,
  }) => {
    const server = await startPostgres()
    onTestFinished(() => server.stop())
    await server.sql(
      'postgres',
      'CREATE SCHEMA copy; CREATE TABLE copy.roles (id int); CREATE TABLE public.roles (id int)',
    )
    const connects = vi.spyOn(pg.Client.prototype, 'connect')
    onTestFinished(() => connects.mockRestore())
    const { port, user, password } = server
    const parameters = new Map([['currentschema', 'copy']])
    const connection = await PostgresConnection.open({
      host: '127.0.0.1',
      port,
      user,
      password,
      database: 'postgres',
      parameters,
    })
    onTestFinished(() => connection.close())
    const session = connects.mock.contexts.at(-1) as pg.Client
    for (let id = 0; id < 10; id++) {
      // The next transaction gets the session that another client has left.
      await session.query('DISCARD ALL')
      if (id > 4) await session.query('PREPARE ottla_0 AS INSERT INTO public.roles VALUES ($1)')
      await connection.write([{ sql: 'INSERT INTO roles VALUES ($1)', values: [id] }])
    }
    expect(
      await server.sql('postgres', 'SELECT (SELECT count(*) FROM copy.roles), count(*) FROM public.roles'),
    ).toEqual(['10|0'])
  })
})
