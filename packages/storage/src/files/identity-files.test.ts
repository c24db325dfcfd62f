import { World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { StorageError } from '../errors.ts'
import { CLEAN_SHUTDOWN_MARK } from './disk-layout.ts'
import {
  formatMetaProperties,
  parseMetaProperties,
  takeCleanShutdownMark,
  writeCleanShutdownMark,
} from './identity-files.ts'

// Written by Apache Kafka 3.9.1.
const kafkas = `#
#Sat Nov 21 01:44:41 UTC 2026
node.id=1
directory.id=62CVufFbAod23_ZEY5Iqlg
version=1
cluster.id=FrMrBkD7RSeYx7oHVMT00g
`

test("parses Kafka's meta.properties", () => {
  expect(parseMetaProperties(kafkas, 'p')).toEqual({
    nodeId: 1,
    clusterId: 'FrMrBkD7RSeYx7oHVMT00g',
    directoryId: '62CVufFbAod23_ZEY5Iqlg',
    others: new Map(),
  })
})

test('round-trips unknown keys and special characters', () => {
  const properties = {
    nodeId: 2147483647,
    clusterId: 'a cluster: né=1 \\ #2',
    directoryId: undefined,
    others: new Map([['some key', ' leading']]),
  }
  const text = formatMetaProperties(properties)
  expect(text).toContain('some\\ key=\\ leading\n')
  expect(parseMetaProperties(text, 'p')).toEqual(properties)
})

test.each([
  [
    'version is 0, which Kafka writes in ZooKeeper mode. Convert the directory with ottla migrate from-zookeeper',
    'version=0\nbroker.id=1\ncluster.id=x',
  ],
  ['version is missing', 'node.id=1'],
  ['cluster.id is missing', 'version=1\nnode.id=1'],
  ['node.id is -1', 'version=1\nnode.id=-1\ncluster.id=x'],
  ['directory.id is short', 'version=1\nnode.id=1\ncluster.id=x\ndirectory.id=short'],
])('rejects an invalid file with its path: %s', (detail, text) => {
  expect(() => parseMetaProperties(text, '/d/meta.properties')).toThrow(
    new StorageError('corrupt', `/d/meta.properties: ${detail}`),
  )
})

test('a clean shutdown marker that a killed start removed does not come back after a power loss', async () => {
  for (let seed = 0; seed < 10; seed += 1) {
    await new World(seed).runOn('node', async (node) => {
      await node.platform.disk.makeDirectory('/data')
      await writeCleanShutdownMark(node.platform.disk, '/data', 7)
      node.disk.volume.settle()
      // The broker's first startup is killed after it removed the file, and before it synced the directory.
      await node.platform.disk.remove(`/data/${CLEAN_SHUTDOWN_MARK}`)
      expect(await takeCleanShutdownMark(node.restart().disk, '/data')).toBeUndefined()
      node.crash()
      expect(await takeCleanShutdownMark(node.restart().disk, '/data')).toBeUndefined()
    })
  }
})

test('writes required features with a version that earlier releases reject, and rejects those of later releases', () => {
  const properties = { ...parseMetaProperties(kafkas, 'p'), requiredFeatures: ['tiered-storage' as const] }
  const text = formatMetaProperties(properties)
  expect(text).toContain('ottla.required.features=tiered-storage\nversion=01\n')
  expect(parseMetaProperties(text, 'p')).toEqual(properties)
  expect(parseMetaProperties(text.replace('version=01', 'version=1'), 'p').requiredFeatures).toBeUndefined()
  expect(() => parseMetaProperties(text.replace('tiered-storage', 'tiered-storage,diskless'), 'p')).toThrow(
    'a later release has used the feature diskless',
  )
})
