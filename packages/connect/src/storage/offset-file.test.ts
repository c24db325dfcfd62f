import { lstatSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { World } from '@ottla/platform/simulated'
import { temporaryDirectory } from '@ottla/platform/testing'
import { afterAll, expect, test } from 'vitest'
import { defaultPlatform } from '../define/context.ts'
import { openOffsetFile } from './offset-file.ts'

const folder = temporaryDirectory(afterAll)

/** Written by the FileOffsetBackingStore of Apache Kafka 4.3.1: one offset and one tombstone. */
const ofJava = Buffer.from(
  'rO0ABXNyABFqYXZhLnV0aWwuSGFzaE1hcAUH2sHDFmDRAwACRgAKbG9hZEZhY3RvckkACXRocmVzaG9sZHhwP0AAAAAAAAx3CAAA' +
    'ABAAAAACdXIAAltCrPMX+AYIVOACAAB4cAAAACNbImRiIix7InRhYmxlIjoidCIsInByb3RvY29sIjoiMSJ9XXVxAH4AAgAAABd7' +
    'ImlkIjo5MDA3MTk5MjU0NzQwOTkzfXVxAH4AAgAAABFbImRiIix7ImdvbmUiOjF9XXB4',
  'base64',
)
const path = join(folder, 'offsets')

function open(content: string | Uint8Array) {
  writeFileSync(path, content)
  return openOffsetFile(path, defaultPlatform())
}

test("imports Java's offset file with exact numbers, finds a partition in any field order, and keeps a copy", async () => {
  const store = await open(ofJava)
  const partition = { protocol: '1', table: 't' }
  expect(await store.get('db', partition)).toEqual({ id: 9007199254740993n })
  await store.put('db', [{ partition, offset: { id: 9007199254740995n } }])
  expect(Object.keys(JSON.parse(readFileSync(path, 'utf8')))).toEqual(['["db",{"table":"t","protocol":"1"}]'])
  expect(await (await open(readFileSync(path))).all('db')).toEqual([{ partition, offset: { id: 9007199254740995n } }])
  expect(readFileSync(`${path}.java`)).toEqual(ofJava)
})

test.each([1, 2, 3, 4])('imported offsets survive a power loss if Java did not sync them (seed %i)', (seed) => {
  const world = new World(seed)
  const node = world.node('a')
  return world.run(async () => {
    await (await node.platform.disk.open('/offsets', 'create')).write([ofJava], 0)
    await openOffsetFile('/offsets', node.platform)
    node.crash()
    node.restart()
    expect(await (await openOffsetFile('/offsets', node.platform)).all('db')).toHaveLength(1)
  })
})

test('reads the indented JSON of earlier releases', async () => {
  const store = await open(JSON.stringify({ '["in",{"filename":"a"}]': { position: 4 } }, null, 2))
  expect(await store.get('in', { filename: 'a' })).toEqual({ position: 4 })
})

test.each([ofJava.subarray(0, -9), '{"a":', '{"a":1}'])(
  'rejects a corrupt file without changing it: %#',
  async (content) => {
    await expect(open(content)).rejects.toThrow(`the offset file ${path} cannot be read`)
    expect(readFileSync(path)).toEqual(Buffer.from(content))
  },
)

test('writes through a symbolic link, even before its target exists', async () => {
  const link = join(folder, 'link')
  symlinkSync('volume/offsets', link)
  for (const position of [4, 8]) {
    await (await openOffsetFile(link, defaultPlatform())).put('in', [
      { partition: { file: 'a' }, offset: { position } },
    ])
    const target = await openOffsetFile(join(folder, 'volume', 'offsets'), defaultPlatform())
    expect(await target.get('in', { file: 'a' })).toEqual({ position })
    expect(lstatSync(link).isSymbolicLink()).toBe(true)
  }
})

test('rejects a symbolic link to itself', async () => {
  const link = join(folder, 'loop')
  symlinkSync('loop', link)
  await expect(openOffsetFile(link, defaultPlatform())).rejects.toThrow(/loop cannot be read.*symbolic links/)
})
