import { expect, it } from 'vitest'
import { parseJdbcUrl } from './jdbc-url.ts'

it.each([
  ['jdbc:postgresql://db/shop', 'PostgreSQL db 5432 shop'],
  ['jdbc:postgresql://[::1]:6543/my%20shop?ssl=true', 'PostgreSQL ::1 6543 my shop'],
  ['jdbc:postgresql:shop', 'PostgreSQL localhost 5432 shop'],
  ['jdbc:mysql://my_db:3307', 'MySQL my_db 3307 '],
  ['JDBC:MariaDB://db/shop?user=a@b', 'MySQL db 3306 shop'],
  ['jdbc:sqlite:data/100% a.db', 'SQLite  0 data/100% a.db'],
  ['jdbc:sqlite:file:///data/a%20b.db?busy_timeout=1', 'SQLite  0 /data/a b.db'],
])('parses %s', (url, expected) => {
  const { dialect, host, port, database } = parseJdbcUrl(url)
  expect(`${dialect.name} ${host} ${port} ${database}`).toBe(expected)
})

it('decodes parameters and ignores the case of their names', () => {
  expect([...parseJdbcUrl('jdbc:mysql://db/?sslMode=REQUIRED&password=a%26b=c+d').parameters]).toEqual([
    ['sslmode', 'REQUIRED'],
    ['password', 'a&b=c d'],
  ])
})

it.each([
  ['postgres://db/shop', 'start with jdbc:'],
  ['jdbc:postgresql://me:secret@db/shop', 'connection.user'],
  ['jdbc:postgresql://a,b/shop', 'one host'],
  ['jdbc:mysql:replication://a/shop', 'one host'],
  ['jdbc:mysql://db:port/shop', 'port'],
  ['jdbc:mysql://db/shop?password=100%', '%25'],
  ['jdbc:sqlite::memory:', 'name a file'],
  ['jdbc:sqlite:libsql://db', 'local file'],
])('rejects %s', (url, words) => {
  expect(() => parseJdbcUrl(url)).toThrow(words)
})
