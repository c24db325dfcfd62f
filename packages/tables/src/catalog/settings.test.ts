import { expect, test } from 'vitest'
import { findCatalogProblems } from './settings.ts'

const uri = 'https://catalog.example'

function check(catalog: object): string {
  const settings = Object.entries(catalog).map(([name, value]) => [`iceberg.catalog.${name}`, value])
  return Object.values(findCatalogProblems(Object.fromEntries(settings))).join()
}

test.for([
  { warehouse: '/var/my lake/' },
  { warehouse: 's3://lake', 's3.path-style-access': 'true', 'storage.aws.credentials.file': '/keys' },
  { warehouse: 'abfss://lake@shop.dfs.core.windows.net/tables' },
  { type: 'rest', uri, warehouse: 'shop', credential: 'a:b', 'io-impl': 'org.apache.iceberg.aws.s3.S3FileIO' },
])('accepts %j', (catalog) => expect(check(catalog)).toBe(''))

test.for<[object, string]>([
  [{}, 'set iceberg.catalog.warehouse'],
  [{ warehouse: 'lake' }, 'use an absolute path'],
  [{ warehouse: 'file://host/lake' }, 'not a supported location'],
  [{ warehouse: 's3://lake?key=hunter2' }, 'must not contain ?'],
  [{ warehouse: '/lake', token: 'hunter2' }, 'token needs iceberg.catalog.uri'],
  [{ warehouse: '/lake', type: 'hadoop' }, 'cannot be hadoop'],
  [{ warehouse: '/lake', type: 'rest' }, 'needs iceberg.catalog.uri'],
  [{ uri: 'https://ann:hunter2@catalog.example' }, 'without a password'],
  [{ uri, token: 'hunter2\nx' }, 'HTTP headers cannot contain'],
  [{ uri, 's3.sse.key': 'hunter2' }, 's3.sse.key is not supported'],
  [{ uri, 'rest.sigv4-enabled': 'true' }, 'cannot be true'],
])('rejects %j', ([catalog, problem]) => {
  expect(check(catalog)).toContain(problem)
  expect(check(catalog)).not.toContain('hunter2')
})
