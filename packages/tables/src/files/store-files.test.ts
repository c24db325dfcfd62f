import { connectorContext } from '@ottla/connect'
import { MemoryDisk } from '@ottla/platform'
import { expect, test } from 'vitest'
import { PermanentError } from '../format/permanent-error.ts'
import { StoreFiles } from './store-files.ts'

const { clock, logger } = connectorContext({}).platform
const open = (properties = {}) => new StoreFiles({ clock, logger, disk: new MemoryDisk(clock) }, { properties })

test.for(['/', 'file:/', 'file:///'])('reads, lists and deletes a file under the spelling %s', async (root) => {
  const files = open({ warehouse: 'file:///lake' })
  await files.put('file:///lake/shop/t/data/a%20b', Uint8Array.of(1, 2))
  const uri = `${root}lake/shop/t/data/a%20b`
  const keys = []
  for await (const { key } of files.list(`${root}lake/shop/t/`)) keys.push(key)
  expect(keys).toEqual([uri])
  expect([...(await files.get(uri, { position: 1, sizeBytes: 1 }))]).toEqual([2])
  await files.delete(uri)
  await expect(files.get(uri)).rejects.toMatchObject({ kind: 'not-found' })
})

test('reports an unknown scheme and incomplete credentials as permanent', async () => {
  const files = open({ 's3.access-key-id': 'id' })
  await expect(files.get('hdfs://lake/a')).rejects.toThrow(PermanentError)
  await expect(files.get('s3://lake/a')).rejects.toThrow(
    new PermanentError('iceberg.catalog.storage.aws.secret.access.key is missing'),
  )
})
