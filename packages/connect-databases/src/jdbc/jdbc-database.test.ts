import { expect, it, vi } from 'vitest'
import type { Connection } from '../sql/database.ts'
import { SqlError } from '../sql/sql-error.ts'
import { expectOutcome, settingsOf, testContext } from '../testing/fixtures.ts'
import { JdbcDatabase, parameterWarnings } from './jdbc-database.ts'
import { tableOfTopic } from './sink/table-name.ts'
import { sourceSettings } from './source/source-settings.ts'
import { findTables, formatTables, parseTables } from './source/table-list.ts'

function open(url: string, changes: object = {}, context = testContext()) {
  const settings = settingsOf(sourceSettings, {
    'connection.url': `jdbc:${url}`,
    'quote.sql.identifiers': 'never',
    ...changes,
  })
  return { settings, context, database: new JdbcDatabase(settings, context) }
}

/** Gives a database a connection without a server. */
function connectWith(database: JdbcDatabase, connect: () => Promise<Partial<Connection>>) {
  Object.assign(database, { dialect: { ...database.dialect, connect } })
}

it('prefers the URL to connection.* for parameters, but not for the login, and reports unused parameters', () => {
  const properties = {
    'connection.sslMode': ' require ',
    'connection.options': 'a',
    'connection.empty': '',
    'connection.attempts': '1',
    other: 'x',
  }
  const { database, settings, context } = open(
    'postgresql:shop?options=b&user=u&password=p&tcpKeepAlive=1',
    { 'connection.user': 'me' },
    testContext({ properties }),
  )
  expect(database.options).toMatchObject({ user: 'me', password: 'p' })
  expect(Object.fromEntries(database.options.parameters)).toMatchObject({ sslmode: 'require', options: 'b' })
  expect(parameterWarnings(settings, context)).toMatchObject([{ message: expect.stringMatching(/: tcpkeepalive.$/) }])
  expect(parameterWarnings(open('postgresql:shop').settings, context)).toEqual([])
  expect(open('mysql:shop?user=u').database.options.user).toBe('u')
})

it.each([
  ['transient', false, 3, 21_000, { 'max.retries': '1' }],
  ['transient', false, 1, 1000, {}],
  ['other', false, 1, 1000, { 'max.retries': '1' }],
  ['transient', true, 0, 1000, {}],
] as const)(
  'gives up connecting after %s errors (stopping: %s) in %i attempts',
  async (kind, isStopping, count, timeMs, properties) => {
    const { database, context } = open(
      'mysql:shop',
      {},
      testContext(isStopping ? { signal: AbortSignal.abort() } : { properties }),
    )
    const connect = vi.fn(() => Promise.reject(new SqlError('no', { kind })))
    connectWith(database, connect)
    await expect(database.connection()).rejects.toMatchObject({ kind })
    expect([connect.mock.calls.length, context.time.ms]).toEqual([count, timeMs])
  },
)

it.each([
  ['postgresql:shop', 'shop.S.T', { schema: 's', name: 't' }],
  ['postgresql:shop', 'shop.t', { schema: 'shop', name: 't' }],
  ['postgresql:shop', '"A.""b"', { name: 'A."b' }],
  ['postgresql:shop', `"${'é'.repeat(40)}"`, { name: 'é'.repeat(31) }],
  ['postgresql:shop', 'other.s.t', /not a valid table name/],
  ['mysql:shop', 'shop.s.t', /not a valid table name/],
  ['mysql:shop', 'S.`a``b`', { schema: 'S', name: 'a`b' }],
  ['sqlite:shop', 'a.b.c', { name: 'a.b.c' }],
])('in %s, resolves the table %s', (url, format, expected) => {
  expectOutcome(() => tableOfTopic(format, '', open(url).database), expected)
})

it.each([
  [{}, 'a,B'],
  [{ 'table.types': ['view'] }, 'v'],
  [{ 'table.whitelist': ['A', '"s1"."B"'] }, 'a,B'],
  [{ 'table.whitelist': ['far.f'] }, 'f'],
  [{ 'table.blacklist': ['shop.s1.B'] }, 'a'],
  [{ 'table.include.list': ['s1.*'] }, 'B'],
  [{ 'table.exclude.list': ['b'] }, 'a'],
  [{ 'catalog.pattern': 'f%' }, 'f'],
  [{ 'schema.pattern': 's_' }, 'a,B'],
  [{ 'schema.pattern': 's\\_' }, 'a'],
  [{ 'schema.pattern': '_' }, ''],
])('with %j, finds the tables %j and disconnects', async (changes, expected) => {
  const { database, settings } = open('postgresql:shop', changes)
  const table = { catalog: 'shop', schema: 's_', type: 'TABLE' }
  const all = [
    { ...table, name: 'a' },
    { ...table, schema: 's1', name: 'B' },
    { ...table, name: 'v', type: 'VIEW' },
    { ...table, catalog: 'far', schema: 'far', name: 'f', isElsewhere: true },
  ]
  const close = vi.fn()
  connectWith(database, async () => ({ listTables: async () => all, close }))
  expect((await findTables(settings, database)).map(({ name }) => name).join()).toBe(expected)
  await database.disconnect()
  expect(close).toHaveBeenCalledOnce()
})

it("reads its own and a Java worker's list of tables", () => {
  const tables = [{ schema: 's', name: 'a,"`' }, { name: 'b' }]
  expect(parseTables(formatTables(tables))).toStrictEqual(tables)
  expect(parseTables('shop.s.`a,"```,b,')).toStrictEqual(tables)
})
