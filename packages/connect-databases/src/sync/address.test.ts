import { expect, test } from 'vitest'
import { parseAddress } from './address.ts'
import { listUnused } from './address-parameters.ts'

test.each([
  ['postgres://app:p@ss/w#rd?@db/shop?sslmode=require', 'jdbc:postgresql://db/shop?sslmode=require', 'p@ss/w#rd?'],
  ['mysql://app:50%25:100%@[::1]:3307/shop', 'jdbc:mysql://[::1]:3307/shop', '50%:100%'],
  ['jdbc:mariadb://db/shop?user=app&password=a@b', 'jdbc:mariadb://db/shop', 'a@b'],
  ['postgresql://app:pw@db:5432/shop?sslmode=require', 'jdbc:postgresql://db:5432/shop?sslmode=require', 'pw'],
  [
    'postgresql://app:pw@db/shop?sslmode=require&channel_binding=require',
    'jdbc:postgresql://db/shop?sslmode=verify-full',
    'pw',
  ],
  [
    'postgresql://app:pw@db/shop?sslmode=require&sslrootcert=ca',
    'jdbc:postgresql://db/shop?sslmode=verify-ca&sslrootcert=ca',
    'pw',
  ],
  ['postgresql://app:p/w@db/shop?schema=Copy', 'jdbc:postgresql://db/shop?currentschema=%22Copy%22', 'p/w'],
  ['mysql2://app:pw@db/shop?ssl-mode=REQUIRED', 'jdbc:mysql://db/shop?sslmode=REQUIRED', 'pw'],
  ['POSTGRESQL://app@db/shop', 'jdbc:postgresql://db/shop', 'from the environment'],
])('separates the login from %s', (text, jdbcUrl, password) => {
  expect(parseAddress(text, { PGPASSWORD: 'from the environment' })).toMatchObject({ jdbcUrl, user: 'app', password })
})

test('makes the path of a SQLite file absolute, because the worker has another directory', () => {
  expect(parseAddress('sqlite:my copy?.db').database).toBe(`${process.cwd()}/my copy?.db`)
})

test.each([
  'oracle://app:hunter2@db/shop',
  'postgresql://app:hunter2@db',
  'mysql://:hunter2@db/shop',
  'mysql://app:hunter2@db:x/shop',
])('rejects %s without quoting it', (text) => expect(() => parseAddress(text)).toThrow(/^(?!.*hunter2)./))

test('reports a parameter without effect, and rejects one that selects a place or a check', () => {
  const check = (query: string) => listUnused('target', parseAddress(`postgres://app@db/shop?${query}`).parameters, [])
  expect(check('pool=5&gssencmode=disable')).toEqual(['pool', 'gssencmode'])
  for (const query of ['dbname=other', 'host=other', 'sslcrl=list.pem', 'gssencmode=require'])
    expect(() => check(query)).toThrow('cannot have the parameter')
})
